using Mono.Cecil;
using Mono.Cecil.Cil;

namespace ZabbixDR.Tests.Architecture;

/// <summary>
/// Follows the text of our own messages through compiled code: into variables, closures, parameters and the results
/// of string methods. It finds the places where that text decides something.
/// </summary>
internal sealed class MessageFlow
{
    private static readonly string[] s_searches =
    [
        "Contains", "StartsWith", "EndsWith", "IndexOf", "LastIndexOf", "IsMatch", "Match", "Matches", "Replace",
        "Split",
    ];

    private readonly Func<string, string, bool> _isMessage;

    // The variables, parameters and compiler-generated fields that hold a message anywhere.
    private readonly HashSet<object> _holders = [];
    private readonly SortedSet<string> _readers = new(StringComparer.Ordinal);

    private MessageFlow(Func<string, string, bool> isMessage) => _isMessage = isMessage;

    /// <summary>The types that search or edit a message, or compare it with a literal.</summary>
    /// <param name="methods">The code.</param>
    /// <param name="isMessage">Whether a property, by the name of its type and its own name, is a message.</param>
    public static IEnumerable<string> Readers(
        IEnumerable<MethodDefinition> methods, Func<string, string, bool> isMessage)
    {
        var (flow, all) = (new MessageFlow(isMessage), methods.ToList());
        for (var known = -1; known < flow._holders.Count;)
        {
            known = flow._holders.Count;
            all.ForEach(flow.Follow);
        }

        return flow._readers;
    }

    private void Follow(MethodDefinition method)
    {
        var stack = new List<Value>();
        var atTargets = method.Body.ExceptionHandlers.Where(handler => handler.CatchType is not null)
            .ToDictionary(handler => handler.HandlerStart, handler => new List<Value> { new(handler.CatchType.Name) });
        foreach (var instruction in method.Body.Instructions)
        {
            stack = Merge(stack, atTargets.GetValueOrDefault(instruction));
            var count = Math.Min(Pops(instruction), stack.Count);
            var taken = stack.GetRange(stack.Count - count, count);
            stack.RemoveRange(stack.Count - count, count);
            stack.AddRange(Enumerable.Repeat(Run(method, instruction, taken), Pushes(instruction)));
            if (instruction.Operand is Instruction target)
            {
                atTargets[target] = Merge([.. stack], atTargets.GetValueOrDefault(target));
            }

            if (instruction.OpCode.FlowControl is FlowControl.Branch or FlowControl.Return or FlowControl.Throw)
            {
                stack = [];
            }
        }
    }

    private Value Run(MethodDefinition method, Instruction instruction, List<Value> taken)
    {
        var name = instruction.OpCode.Name;
        var place = PlaceOf(method, instruction);
        if (place is not null && name.StartsWith("st", StringComparison.Ordinal) && taken is [.., { IsMessage: true }])
        {
            _holders.Add(place.Value.Key);
        }

        return instruction.Operand switch
        {
            _ when place is { } held => new(held.Type.Name, _holders.Contains(held.Key)),
            string text => new("String", IsLiteral: text.Length > 0),
            MethodReference called when IsCall(instruction) => Call(method, called, taken),
            FieldReference field => new(field.FieldType.Name),
            TypeReference type when name is "isinst" or "castclass" => new(type.Name),
            _ => name == "dup" && taken is [var same] ? same : new(""),
        };
    }

    private Value Call(MethodDefinition method, MethodReference called, List<Value> taken)
    {
        var (owner, hasMessage) = (called.DeclaringType.Name, taken.Exists(value => value.IsMessage));
        var compares = called.Name is "op_Equality" or "op_Inequality" or "Equals"
            && taken.Exists(one => one.IsLiteral);
        var searches = s_searches.Contains(called.Name) && (owner == "Regex" || taken is [{ IsMessage: true }, ..]);
        if (hasMessage && owner is "String" or "Regex" && (compares || searches))
        {
            _readers.Add(method.DeclaringType.FullName.Split('/')[0].Split('.')[^1]);
        }

        if (hasMessage && called.DeclaringType.Scope.Name.StartsWith("ZabbixDR", StringComparison.Ordinal))
        {
            var arguments = taken.TakeLast(called.Parameters.Count).Zip(called.Parameters);
            _holders.UnionWith(arguments.Where(one => one.First.IsMessage).Select(one => Key(called, one.Second)));
        }

        // Message is a property of Exception, so only the type of the object tells whose message it is.
        var isSource = called.Name.StartsWith("get_", StringComparison.Ordinal)
            && _isMessage(owner == "Exception" && taken is [var error] ? error.Type : owner, called.Name[4..]);
        var isText = called.ReturnType.Name == "String";
        return new(called.ReturnType.Name, isText && (isSource || (hasMessage && owner == "String")));
    }

    private static (object Key, TypeReference Type)? PlaceOf(MethodDefinition method, Instruction instruction)
    {
        var name = instruction.OpCode.Name;
        var number = char.IsAsciiDigit(name[^1]) ? name[^1] - '0' : -1;
        var operand = name.Split('.')[0] switch
        {
            "ldloc" or "stloc" when number >= 0 => method.Body.Variables[number],
            "ldarg" when number >= 0 => method.Parameters.ElementAtOrDefault(number - (method.HasThis ? 1 : 0)),
            _ => instruction.Operand,
        };
        return operand switch
        {
            VariableDefinition variable => (variable, variable.VariableType),
            ParameterDefinition parameter => (Key(method, parameter), parameter.ParameterType),
            FieldReference field when field.DeclaringType.Name.StartsWith('<') => (field.FullName, field.FieldType),
            _ => null,
        };
    }

    private static string Key(MethodReference method, ParameterDefinition parameter) =>
        $"{method.GetElementMethod().FullName} {parameter.Index}";

    private static List<Value> Merge(List<Value> stack, List<Value>? other) => other switch
    {
        null => stack,
        _ when other.Count != stack.Count => [.. other],
        _ => [.. stack.Zip(other, (one, two) => one.IsMessage || two.Type == "" ? one : two)],
    };

    private static bool IsCall(Instruction instruction) => instruction.OpCode.FlowControl == FlowControl.Call;

    private static int Pops(Instruction instruction) => instruction.Operand switch
    {
        IMethodSignature called when IsCall(instruction) =>
            called.Parameters.Count + (called.HasThis && instruction.OpCode != OpCodes.Newobj ? 1 : 0),
        _ when instruction.OpCode.StackBehaviourPop == StackBehaviour.Pop0 => 0,
        _ => instruction.OpCode.StackBehaviourPop.ToString().Split('_').Length,
    };

    private static int Pushes(Instruction instruction) => instruction.OpCode.StackBehaviourPush switch
    {
        StackBehaviour.Push0 => 0,
        StackBehaviour.Push1_push1 => 2,
        StackBehaviour.Varpush =>
            ((IMethodSignature)instruction.Operand).ReturnType.GetElementType().Name == "Void" ? 0 : 1,
        _ => 1,
    };

    private sealed record Value(string Type, bool IsMessage = false, bool IsLiteral = false);
}
