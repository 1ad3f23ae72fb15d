namespace ZabbixDR.Tests.Architecture;

/// <summary>
/// A cluster and a single server are told apart by IServerLayout alone. A branch elsewhere would be forgotten by the
/// next feature, which then fails for one of the two.
/// </summary>
public sealed class LayoutTests
{
    private static IEnumerable<(string Caller, string Member)> Calls => Staged.Engine.Calls.Concat(Staged.Cmdlets.Calls)
        .Select(call => (call.Caller, $"{call.Method.DeclaringType.Name}.{call.Method.Name}"));

    [Fact]
    public void Only_the_topology_file_and_the_choice_of_the_layout_read_the_unit_of_a_single_server() =>
        Assert.Equal(
            ["ServerLayouts", "SingleServerRules", "TopologyBuilder", "TopologyText"],
            CallersOf("PostgresSettings.get_Unit").Distinct());

    [Fact]
    public void Nobody_can_ask_for_the_type_of_a_layout() => Assert.Equal(
        [true, true],
        Staged.Engine.Types.Where(type => type.Interfaces.Any(one => one.InterfaceType.Name == "IServerLayout"))
            .Select(type => type.IsNestedPrivate));

    // A new entry needs a task that differs between the layouts. The code below it gets the chosen implementation.
    [Fact]
    public void Each_task_chooses_its_implementation_once()
    {
        string[] tasks =
        [
            "X",
        ];

        Assert.Equal(string.Join(' ', tasks), string.Join(' ', CallersOf("IServerLayout.Choose")));
    }

    // They need Patroni's settings, or serve a topology without any PostgreSQL. A missing section is no layout.
    [Fact]
    public void No_further_type_reads_the_section_patroni()
    {
        string[] known =
        [
            "X",
        ];

        Assert.Empty(CallersOf("DrTopology.get_Patroni").Except(known));
    }

    private static IEnumerable<string> CallersOf(string member) =>
        Calls.Where(call => call.Member == member).Select(call => call.Caller).Order(StringComparer.Ordinal);
}
