using System.Globalization;
using System.Management.Automation;
using System.Management.Automation.Language;
using ZabbixDR.Tests.Hosting;

namespace ZabbixDR.Tests.Help;

/// <summary>
/// Binds the module's commands in a script to their parameter sets, without running them. Constants go through the
/// parameter's own transformation, type and validation. <see cref="CommandFaults"/> reports unknown names.
/// </summary>
internal static class BindingFaults
{
    private static readonly Dictionary<string, IReadOnlyList<CommandParameterSetInfo>> s_cmdlets = ReadCmdlets();

    /// <summary>A sentence for each command that PowerShell would refuse.</summary>
    /// <param name="code">The script.</param>
    /// <param name="isComplete">Whether it must have all mandatory parameters and values.</param>
    public static IEnumerable<string> Of(string code, bool isComplete) =>
        from command in Parser.ParseInput(code, out _, out _).FindAll(part => part is CommandAst, true)
            .Cast<CommandAst>()
        let sets = s_cmdlets.GetValueOrDefault(command.GetCommandName() ?? "", [])
        let faults = sets.Select(set => FaultIn(set, command, isComplete)).ToList()
        where faults.Count > 0 && !faults.Contains(null)
        select $"{command}: {string.Join("; or ", faults.Distinct())}";

    private static Dictionary<string, IReadOnlyList<CommandParameterSetInfo>> ReadCmdlets()
    {
        using var session = ModuleSession.Open();
        return session.Run("Get-Command -Module ZabbixDR").Require().As<CommandInfo>().ToDictionary(
            cmdlet => cmdlet.Name, IReadOnlyList<CommandParameterSetInfo> (cmdlet) => cmdlet.ParameterSets);
    }

    private static string? FaultIn(CommandParameterSetInfo set, CommandAst command, bool isComplete)
    {
        var bound = new Dictionary<CommandParameterInfo, Ast?>();
        if (Assign(set, command, bound) is { } fault)
        {
            return fault;
        }

        var isPiped = command.Parent is PipelineAst pipeline && pipeline.PipelineElements[0] != command;
        var open = set.Parameters.Except(bound.Keys).ToLookup(
            one => isPiped && (one.ValueFromPipeline || one.ValueFromPipelineByPropertyName));
        if (isPiped && !open[true].Any())
        {
            return "takes no pipeline input";
        }

        var missing = open[false].Where(one => one.IsMandatory).Select(one => $"-{one.Name}").ToList();
        return isComplete && missing.Count > 0
            ? $"needs {string.Join(", ", missing)}"
            : bound.Select(pair => ValueFault(pair.Key, pair.Value, isComplete)).FirstOrDefault(one => one is not null);
    }

    // Named parameters come first. The other arguments take the free positions in order.
    private static string? Assign(
        CommandParameterSetInfo set, CommandAst command, Dictionary<CommandParameterInfo, Ast?> bound)
    {
        var (elements, unnamed) = (new Queue<CommandElementAst>(command.CommandElements.Skip(1)), new List<Ast>());
        while (elements.TryDequeue(out var element))
        {
            if (element is not CommandParameterAst named)
            {
                unnamed.Add(element);
            }
            else if (set.Parameters.FirstOrDefault(one => one.Name == named.ParameterName) is { } parameter)
            {
                var takesNext = !IsSwitch(parameter) && elements.FirstOrDefault() is ExpressionAst;
                bound[parameter] = named.Argument ?? (takesNext ? elements.Dequeue() : null);
            }
            else
            {
                return $"has no parameter set with -{named.ParameterName} and the others";
            }
        }

        var free = set.Parameters.Where(one => one.Position >= 0).Except(bound.Keys).OrderBy(one => one.Position)
            .ToList();
        foreach (var (parameter, value) in free.Zip(unnamed))
        {
            bound[parameter] = value;
        }

        return unnamed.Count > free.Count ? $"has no position for {unnamed[free.Count]}" : null;
    }

    private static string? ValueFault(CommandParameterInfo parameter, Ast? value, bool isComplete)
    {
        if (value is null)
        {
            return isComplete && !IsSwitch(parameter) ? $"-{parameter.Name} has no value" : null;
        }

        // A word in capitals, such as NAME, stands for a value of the reader's.
        var constants = (value is ArrayLiteralAst list ? list.Elements : (IEnumerable<Ast>)[value])
            .OfType<ConstantExpressionAst>().Select(one => one.Value as string ?? one.Extent.Text)
            .Where(text => !text.All(char.IsAsciiLetterUpper));
        return constants.FirstOrDefault(text => !Takes(parameter, text)) is { } refused
            ? $"-{parameter.Name} does not take {refused}"
            : null;
    }

    private static bool Takes(CommandParameterInfo parameter, object value)
    {
        // PowerShell would ask for the password of this user name.
        if (parameter.ParameterType == typeof(PSCredential))
        {
            return true;
        }

        try
        {
            value = parameter.Attributes.OfType<ArgumentTransformationAttribute>()
                .Aggregate(value, (current, attribute) => attribute.Transform(null, current));
            value = LanguagePrimitives.ConvertTo(value, parameter.ParameterType, CultureInfo.InvariantCulture);

            // Only a variable runs validation attributes outside of a command.
            var validations = parameter.Attributes.OfType<ValidateArgumentsAttribute>();
            _ = new PSVariable(parameter.Name, value, ScopedItemOptions.None, [.. validations]);
            return true;
        }
        catch (Exception refusal) when (refusal is MetadataException or PSInvalidCastException)
        {
            return false;
        }
    }

    private static bool IsSwitch(CommandParameterInfo parameter) => parameter.ParameterType == typeof(SwitchParameter);
}
