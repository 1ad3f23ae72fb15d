namespace ZabbixDR.Engine.Checks.Readiness.Cluster;

/// <summary>
/// initdb takes lc_messages from the host's locale. In another language than English, the advice during an outage
/// cannot name the cause.
/// </summary>
internal sealed class LogLanguage(LayoutAdvice advice) : NodeCheck<(string Locale, bool IsTranslated)>
{
    private const string Expected = "C or an English locale";

    // An empty lc_messages leaves the language to the server's environment. A translated description shows that too.
    private const string Query =
        "SELECT setting, short_desc NOT LIKE '%the language%' FROM pg_settings WHERE name = 'lc_messages'";

    public override string Id => "cluster.log-language";

    public override string Title => "PostgreSQL logs in English, so that the cause of a failure can be read";

    public override string Tries => "Reads lc_messages on each server, and whether the server translates its messages.";

    public override string? NotApplicable(DrTopology topology) => Sections.MissingPostgres(topology);

    public override DrCheck Evaluate(
        DrTopologyNode node, (string Locale, bool IsTranslated) facts, CheckThresholds limits)
    {
        var actual = facts.Locale is "" ? "that of the environment" : facts.Locale;
        return !facts.IsTranslated && facts.Locale.Split('_', '.')[0] is "" or "C" or "POSIX" or "en"
            ? Verdict.Pass(node.Name, Expected, actual)
            : Verdict.Warn(
                node.Name,
                Expected,
                actual,
                $"PostgreSQL's messages are not set to English (lc_messages is {actual}): ZabbixDR can show its "
                    + "errors, but cannot determine their cause",
                $"{advice.SetParameter("lc_messages", "C")}. No restart is needed.");
    }

    protected override IReadOnlyList<INode> Nodes(CheckContext context) => context.Servers;

    protected override Task<(string Locale, bool IsTranslated)> ReadAsync(
        CheckContext context, INode node, CancellationToken cancellation) => context.Deployment.Postgres.ReadOneAsync(
        node, "Reading lc_messages", Query, row => (SafeText.Of(row.GetString(0)), row.GetBoolean(1)), cancellation);
}
