namespace ZabbixDR.Engine.Checks.Readiness.Recovery;

/// <summary>The copy for an undo can leave the history out. Debian's default settings do not allow that.</summary>
internal sealed class UndoWithoutHistory : NodeCheck<IReadOnlyDictionary<string, string>>
{
    private const string Expected = "full_page_writes, and data_checksums or wal_log_hints";
    private const string Effect = "each undo and each restore of a host must restore all history too";

    private static readonly string[] s_settings = ["full_page_writes", "data_checksums", "wal_log_hints"];

    public override string Id => "recovery.undo";

    public override string Title => "An undo does not have to restore Zabbix's history";

    public override string Tries => "Single server: reads full_page_writes, data_checksums and wal_log_hints.";

    public override string? NotApplicable(DrTopology topology) => Sections.MissingPgBackRest(topology);

    public override DrCheck Evaluate(
        DrTopologyNode node, IReadOnlyDictionary<string, string> facts, CheckThresholds limits)
    {
        var actual = string.Join(", ", s_settings.Select(name => $"{name} {facts[name]}"));
        return (facts["full_page_writes"], facts["data_checksums"], facts["wal_log_hints"]) switch
        {
            ("off", _, _) =>
                Warn("full_page_writes is off", LayoutAdvice.SingleServer.SetParameter(s_settings[0], "on")),
            (_, "off", "off") => Warn(
                "the database has neither checksums nor wal_log_hints",
                "Run Enable-PgWalArchiving -Restart, which turns wal_log_hints on and restarts PostgreSQL. To keep an "
                    + "archive_command of your own, set wal_log_hints and restart PostgreSQL yourself"),
            _ => Verdict.Pass(node.Name, Expected, actual),
        };

        DrCheck Warn(string cause, string remedy) =>
            Verdict.Warn(node.Name, Expected, actual, $"{cause}, so {Effect}", $"{remedy}. Then take a full backup.");
    }

    protected override IReadOnlyList<INode> Nodes(CheckContext context) => context.Servers;

    protected override Task<IReadOnlyDictionary<string, string>> ReadAsync(
        CheckContext context, INode node, CancellationToken cancellation) =>
        context.Deployment.Postgres.GetSettingsAsync(node, s_settings, cancellation);
}
