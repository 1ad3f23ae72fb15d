using ZabbixDR.Engine.Checks;
using ZabbixDR.Engine.Evidence.Report;
using ZabbixDR.Engine.Recovery.Copy.Drill;
using ZabbixDR.Engine.Tests.Recovery.Simulation;

namespace ZabbixDR.Engine.Tests.Evidence;

/// <summary>Three weeks of backups with a WAL gap. One text stands wherever a node has a say.</summary>
internal static class ReportExample
{
    public static readonly DateTimeOffset Now = new(2026, 3, 22, 9, 30, 0, TimeSpan.Zero);

    public static ReportFacts Passing => new(
        SimulatedTopology.Of,
        Now,
        [.. ReadinessChecks.IdsOf(SimulatedTopology.Of).Select(id => new DrCheck
        {
            Id = id,
            Status = CheckStatus.Pass,
            Finding = "as set",
            ResultCount = 1,
        })]);

    public static ReportFacts With(string text)
    {
        var sets = Enumerable.Range(0, 21).Select(Backup).ToList();
        var finding = new DrCheck
        {
            Id = "stanza.wal",
            Node = "pg-a",
            Status = CheckStatus.Fail,
            Finding = text,
            Remediation = text,
        };
        return Passing with
        {
            Topology = SimulatedTopology.Of with { Name = text },
            Checks =
            [
                .. Passing.Checks,
                finding,
                finding with { Node = "pg-b" },
                finding with { Id = "node.room", IsAccepted = true, AcceptedReason = text, AcceptedUntil = Now },
            ],
            Status = new(Status(text)),
            Objectives = new([.. Enum.GetValues<FailureScenario>().Select(scenario => Objective(scenario, text))]),
            Backups = sets,
            Windows =
            [
                Window(-20.3, -9) with { Hole = "0000000100000002000000A1", Sets = Labels(sets[..12]) },
                Window(-8.3, 0) with { IsCurrent = true, WhyBound = text, Sets = Labels(sets[12..]) },
            ],
            Drills = [("pg-b", new TestedRestore(sets[^2].Label, text, Now.AddDays(-1), TimeSpan.FromMinutes(14)))],
            Runs =
            [
                new DrRun
                {
                    Id = "20260314T024512Z-1f3a",
                    Runbook = "PointInTime",
                    Title = text,
                    Status = DrRunStatus.Failed,
                    StartedAt = Now.AddDays(-8),
                    Operator = text,
                    Steps = [],
                    FoundAt = [],
                },
            ],
            RunsUnread = [text],
        };
    }

    /// <summary>A window, in days from now.</summary>
    public static PgRecoveryWindow Window(double from, double to) => new()
    {
        Stanza = "zabbix-cluster",
        Repository = 1,
        Timelines = [1],
        Branch = PgTimelineBranch.Current,
        IsCurrent = false,
        From = Now.AddDays(from),
        FromLsn = default,
        UpperEdge = Now.AddDays(to),
        UpperEdgeIs = PgWindowEdge.Exact,
        ToLsn = default,
        LastSegment = "0000000100000002000000A0",
        Sets = [],
        NextToExpire = [],
        Source = "pg-a",
    };

    private static string[] Labels(List<PgBackRestBackup> sets) => [.. sets.Select(set => set.Label)];

    private static DrRecoveryObjective Objective(FailureScenario scenario, string text) => new()
    {
        Scenario = scenario,
        Rpo = TimeSpan.Zero,
        ExpectedRpo = TimeSpan.Zero,
        RpoStatus = DrObjectiveStatus.Met,
        Rto = TimeSpan.FromSeconds(30),
        ExpectedRto = TimeSpan.FromSeconds(100),
        RtoStatus = DrObjectiveStatus.Missed,
        Evidence = [text],
    };

    private static DrStatus Status(string text) => new()
    {
        Deployment = text,
        ObservedAt = Now,
        Elapsed = default,
        Primary = "pg-a",
        SyncStandbys = ["pg-b"],
        HasQuorum = true,
        Unread = [text],
        Nodes =
        [
            .. SimulatedTopology.Of.Nodes.Select(node => new DrNodeStatus
            {
                Name = node.Name,
                Site = node.Site,
                Address = node.Address,
                Roles = node.Roles,
                State = NodeState.Reachable,
                IsAnswering = node.Name != SimulatedTopology.Elsewhere,
                Service = text,
            }),
        ],
    };

    public static PgBackRestBackup Backup(int day)
    {
        var (stop, share) = (Now.AddDays(day - 20.3), day % 7 == 0 ? 10 : day % 7);
        return new PgBackRestBackup
        {
            Stanza = "zabbix-cluster",
            Label = $"202603{day + 2:00}-020000F",
            Type = day % 7 == 0 ? PgBackRestBackupType.Full : PgBackRestBackupType.Diff,
            Repository = 1,
            StartedAt = stop.AddMinutes(-3 * share),
            StoppedAt = stop,
            DatabaseSize = 90L << 30,
            DatabaseBackupSize = share * (9L << 30),
            RepositoryBackupSize = share * (2L << 30),
            References = [],
            Annotations = new Dictionary<string, string>(),
            PgBackRestVersion = "2.55.1",
            DatabaseId = 1,
            DatabaseVersion = "17",
            SystemIdentifier = "1",
            Source = "pg-a",
        };
    }
}
