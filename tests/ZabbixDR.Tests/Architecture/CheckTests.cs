using Mono.Cecil;

namespace ZabbixDR.Tests.Architecture;

/// <summary>A check reads first, and then evaluates. Only the state says who is primary.</summary>
public sealed class CheckTests
{
    private const string Checks = "ZabbixDR.Engine.Checks";

    private static readonly string[] s_bases = ["Check`1", "NodeCheck`1"];

    // Whatever reaches a node or a service is asynchronous. These are the other ways to the outside.
    private static readonly string[] s_outside =
    [
        "Clock", "ElapsedTimer", "DeploymentSession", "CheckContext", "INode", "File", "Directory", "FileInfo",
        "FileStream", "DirectoryInfo", "Environment", "Dns", "Random",
    ];

    private static readonly string[] s_readersOfTheState =
    [
        "FindPrimary.RunAsync", "ReadBackups.FromAnyNodeAsync", "ReadZabbixHaNodes.RunAsync",
        "PatroniClient.GetClusterAsync", "PostgresClient.IsInRecoveryAsync", "EtcdCluster.LookAsync",
        "EtcdCluster.ViewAsync", "EtcdCluster.ListMembersAsync",
    ];

    private static List<TypeDefinition> Types => [.. Staged.Engine.Types];

    [Fact]
    public void Each_readiness_check_has_a_separate_Evaluate()
    {
        var checks = Types.Where(type => !type.IsAbstract && Ancestors(type)
            .Any(one => one.Interfaces.Any(known => known.InterfaceType.Name == "IReadinessCheck"))).ToList();

        Assert.NotEmpty(checks);
        Assert.Empty(checks.Where(type => !IsInTwoParts(type)).Select(type => type.Name));
    }

    [Fact]
    public void Evaluate_reaches_no_node_no_file_and_no_clock()
    {
        var impure =
            from method in Types.Where(IsInTwoParts).SelectMany(type => type.Methods)
            where method is { Name: "Evaluate", HasBody: true }
            from called in Reached(method).Where(IsImpure)
            select $"{method.DeclaringType.Name}: {called.DeclaringType.Name}.{called.Name}";

        Assert.Equal("", string.Join('\n', impure.Distinct()));
    }

    [Fact]
    public void The_rule_of_purity_finds_what_a_check_reads()
    {
        var read = Types.Single(type => type.Name == "RunbookCurrent").Methods.Single(one => one.Name == "ReadAsync");

        Assert.Contains(Reached(read).Where(IsImpure), called => called.DeclaringType.Name == "FileStream");
    }

    [Fact]
    public void No_check_reads_the_primary_the_clusters_or_the_backups_beside_the_state()
    {
        var readers = Staged.Engine.References
            .Where(use => use.FromNamespace.StartsWith(Checks, StringComparison.Ordinal))
            .Where(use => s_readersOfTheState.Contains($"{use.To.Name}.{use.Member}"));

        Assert.Equal("", string.Join('\n', readers.Distinct()));
    }

    private static bool IsInTwoParts(TypeDefinition type) => Ancestors(type).Any(one => s_bases.Contains(one.Name));

    private static bool IsImpure(MethodReference called) =>
        called.ReturnType.Namespace == "System.Threading.Tasks"
        || (s_outside.Contains(called.DeclaringType.Name) && called.Name != "get_CurrentManagedThreadId");

    private static IEnumerable<TypeDefinition> Ancestors(TypeDefinition type) =>
        type.BaseType is { } parent && parent.Scope == type.Module ? [type, .. Ancestors(parent.Resolve())] : [type];

    // Follows calls and lambdas through the engine, and into the state machines of iterators and async methods.
    private static List<MethodReference> Reached(MethodDefinition start)
    {
        var (calls, seen) = (new List<MethodReference>(), new HashSet<MethodDefinition>());
        List<MethodDefinition> open = [start];
        for (var at = 0; at < open.Count; at++)
        {
            var called = open[at].Body.Instructions.Select(one => one.Operand).OfType<MethodReference>().ToList();
            var machines = open[at].CustomAttributes
                .Where(one => one.AttributeType.Name.EndsWith("StateMachineAttribute", StringComparison.Ordinal))
                .SelectMany(one => ((TypeReference)one.ConstructorArguments[0].Value).Resolve().Methods);

            // ByHand names the folder of a job's log, which depends on the user. It decides no status.
            var own = called.Where(one => one.DeclaringType.Scope == open[at].Module
                    || one.DeclaringType.Scope.Name == "ZabbixDR.Engine")
                .Where(one => (one.DeclaringType.Name, one.Name) != ("ScheduledHost", "ByHand"))
                .Select(one => one.Resolve());
            calls.AddRange(called);
            open.AddRange(own.Concat(machines).Where(one => one is { HasBody: true } && seen.Add(one)).ToList());
        }

        return calls;
    }
}
