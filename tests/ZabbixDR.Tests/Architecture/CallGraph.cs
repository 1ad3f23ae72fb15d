using Mono.Cecil;

namespace ZabbixDR.Tests.Architecture;

/// <summary>What a method calls, directly or through others of its assembly, lambdas and state machines.</summary>
internal sealed class CallGraph(IEnumerable<TypeDefinition> types)
{
    private readonly Dictionary<string, TypeDefinition> _types =
        types.DistinctBy(type => type.FullName).ToDictionary(type => type.FullName);

    /// <summary>The calls, each with its caller.</summary>
    /// <param name="start">The first method.</param>
    /// <param name="isFollowed">Whether the calls of a called method count too.</param>
    public IEnumerable<(MethodDefinition Caller, MethodReference Called)> From(
        MethodDefinition start, Func<MethodDefinition, bool> isFollowed)
    {
        HashSet<MethodDefinition> seen = [start];
        for (var open = new Queue<MethodDefinition>(seen); open.TryDequeue(out var caller);)
        {
            foreach (var called in CallsOf(caller))
            {
                yield return (caller, called);
                var isOwn = _types.ContainsKey(called.DeclaringType.GetElementType().FullName);
                if (isOwn && called.Resolve() is { } next && isFollowed(next) && seen.Add(next))
                {
                    open.Enqueue(next);
                }
            }
        }
    }

    // The compiler moves the body of an iterator or an async method into a type that an attribute names.
    private IEnumerable<MethodReference> CallsOf(MethodDefinition method) => method.CustomAttributes
        .Where(attribute => attribute.AttributeType.Name.EndsWith("StateMachineAttribute", StringComparison.Ordinal))
        .SelectMany(attribute => _types[((TypeReference)attribute.ConstructorArguments[0].Value).FullName].Methods)
        .Append(method).Where(one => one.HasBody)
        .SelectMany(one => one.Body.Instructions, (_, instruction) => instruction.Operand).OfType<MethodReference>();
}
