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
    public void Only_discovery_the_topology_file_and_the_choice_of_the_layout_read_the_unit_of_a_single_server() =>
        Assert.Equal(
            ["DiscoverSingleServer", "RunningInstance", "ServerLayouts", "SingleServerRules", "TopologyBuilder"],
            CallersOf("PostgresSettings.get_Unit").Distinct());

    [Fact]
    public void Nobody_can_ask_for_the_type_of_a_layout() => Assert.Equal(
        [true, true],
        Staged.Engine.Types.Where(type => type.Interfaces.Any(one => one.InterfaceType.Name == "IServerLayout"))
            .Select(type => type.IsNestedPrivate));

    // A new entry needs a task that differs between the layouts. The code below it gets the chosen implementation.
    [Fact]
    public void Only_the_listed_tasks_choose_between_the_layouts()
    {
        string[] tasks =
        [
            "BlockRules", "LayoutAdvice", "MissingParts", "PointInTimePhases", "PointInTimeRecovery",
            "ReadNodeSettings", "ReadObjectives", "RebuildLayout", "RefusalKind", "RunbookLayout", "ScenarioRules",
            "ServerFiles", "ServerInstance", "ServerLayouts", "ServiceToRestart", "TopologyRules", "WaitForWrites",
            "WalArchiving",
        ];

        Assert.Equal(tasks, CallersOf("IServerLayout.Choose").Distinct());
    }

    // A stored plan with this step counts as that of a single server, which decides whether it can be rolled back.
    [Fact]
    public void Only_the_choice_of_the_layout_plans_the_wait_for_a_single_server() =>
        Assert.Equal(["WaitForWrites"], CallersOf("WaitForServer.Plan").Distinct());

    // They need Patroni's settings, or serve a topology without any PostgreSQL. A missing section is no layout.
    [Fact]
    public void No_further_type_reads_the_section_patroni()
    {
        string[] known =
        [
            "AddressRules", "ArchivingOverrides", "ConfigurationPaths", "DeploymentSession", "DeploymentState",
            "EtcdCluster", "EtcdFreshPlan", "EtcdReading", "EtcdRepairPlan", "EtcdRestorePlan", "FencedMember",
            "FencedNodes", "JobPrograms", "JobTrial", "LostPart", "MemberComparison", "MemberDrift", "NextStart",
            "NodeDiagnosis", "NodePaths", "NodeTrials", "PatroniConnections", "PatroniEtcdLogin",
            "PatroniScopeCompleter", "PatroniSettingsOfNode", "PatroniUnit", "PeerEvidence", "PendingRestarts",
            "PgBackRestEnvironment", "ReadServerRoles", "RepositoryChoice", "RestoreLeader", "RunbookValues",
            "Sections", "ServerFiles", "ServerLayouts", "ServerReading", "ServiceCertificates", "SingleServerRules",
            "SiteMove", "SnapshotFit", "TopologyCurrent", "TopologyRules", "WaitForPatroniLeader",
            "WriteSudoRules", "JobFiles",
        ];

        Assert.Empty(CallersOf("DrTopology.get_Patroni").Except(known));
    }

    private static IEnumerable<string> CallersOf(string member) =>
        Calls.Where(call => call.Member == member).Select(call => call.Caller).Order(StringComparer.Ordinal);
}
