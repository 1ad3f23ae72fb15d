using System.Net;
using System.Text.RegularExpressions;
using ZabbixDR.Engine.Checks.Trials;
using ZabbixDR.Engine.Configuration.Compare;

namespace ZabbixDR.Engine.Checks.Readiness.Zabbix;

/// <summary>
/// Each host with the frontend serves its login page. Zabbix shows that page only after it has read its database, and
/// its errors have the status 200 too (include/config.inc.php). CSS classes tell them apart in every language.
/// </summary>
internal sealed partial class FrontendServed : Check<NodeFact<DrCheck[]>[]>
{
    public const string CheckId = "zabbix.frontend";

    private const string Expected = "the login page";

    public override string Id => CheckId;

    public override string Title => "Each Zabbix frontend serves its login page";

    public override string Tries => "Finds the frontend in the configuration of nginx or Apache on each node, and "
        + "requests its login page there, without logging in. The page needs a working database connection.";

    public override StateParts Parts => StateParts.Nodes;

    public override IEnumerable<DrCheck> Evaluate(
        DeploymentState state, NodeFact<DrCheck[]>[] facts, CheckThresholds limits) =>
        facts.SelectMany(one => one.Evaluate(results => results))
            .DefaultIfEmpty(Verdict.Skipped(null, "no node has a web server that is enabled and serves the frontend"));

    /// <summary>The result for a node; none if it is not meant to serve the frontend.</summary>
    public static DrCheck[] Of(DrTopologyNode node, FrontendAnswer[] answers, AuxiliaryReading? services)
    {
        var hasRole = node.Roles.Contains(NodeRole.Frontend);
        var meant = answers.Where(one => one.State != "disabled" || hasRole
            || services?.Lost.Contains($"{one.Unit}.service") is true);
        var best = meant.Select(one => one.LacksSettings ? (1, Unset(node, services)) : Rate(node.Name, one))
            .OrderBy(one => one.Item1).Select(one => one.Item2);
        return best.FirstOrDefault() is { } result ? [result]
            : [.. hasRole ? new[] { NotKnown(node.Name, "no nginx or Apache is configured for it") } : []];
    }

    protected override Task<NodeFact<DrCheck[]>[]> ReadAsync(
        CheckContext context, DeploymentState state, CancellationToken cancellation) =>
        NodeTrials.OnEachAsync(state, context.Deployment.Nodes.All, "the frontend", async node =>
        {
            var answers = await FrontendAnswer.ReadAsync(state.Topology, node, cancellation).ConfigureAwait(false);
            var services = answers.Any(one => one.State == "disabled" || one.LacksSettings)
                ? await AuxiliaryReading.ReadSharedAsync(context.Deployment, node, cancellation).ConfigureAwait(false)
                : null;
            return Of(node.Definition, answers, services);
        });

    // A request may reach another virtual host, or meet an access rule. So the answer that proves most decides.
    private static (int Rank, DrCheck Result) Rate(string node, FrontendAnswer answer)
    {
        var (at, page) = (SafeText.Of(answer.Url ?? answer.Unit), Warning().Match(answer.Text).Groups[1].Value);
        var shown = SecretText.Quote(WebUtility.HtmlDecode(Tag().Replace(page.Replace("<li", ": <li"), "")));
        var status = $"{at} answers with HTTP status {answer.Status}";
        var php = $"install what is missing of PHP, and restart PHP-FPM and {answer.Unit}. The web server's error "
            + "log names the cause";
        return answer switch
        {
            _ when Shows("signin-container") => (0, Verdict.Pass(node, Expected, $"{at} shows the login page")),
            _ when page.Length > 0 && Shows("is not supported by current setup") => Fail(
                1, $"{at} shows \"{shown}\"", "install the package php-pgsql, and restart PHP-FPM or Apache"),
            _ when page.Length > 0 && Shows("msg-details") => Fail(
                1, $"{at} shows \"{shown}\"", "check that PHP can read zabbix.conf.php, and that the database settings "
                    + "in it lead to the primary. PostgreSQL's log names the reason for a refused login"),
            _ when page.Length > 0 => (2, NotKnown(node, $"{at} shows \"{shown}\", as in maintenance mode")),
            { Status: >= 500 } => Fail(3, status, php),
            { Status: 200 } when answer.Text.Length == 0 || answer.Text.StartsWith("<?php", StringComparison.Ordinal) =>
                Fail(3, $"{answer.Unit} does not run the PHP code of {at}", php),
            { State: "late" } => (4, Verdict.Unknown(
                node, $"{at} did not answer within 10 s", "Check the load on the host, and its path to the database.")),
            { Status: 404 } => Fail(6, status, "check that the frontend is installed, and that no other virtual host "
                + $"takes the request, such as the default site of {answer.Unit}. Then restart {answer.Unit}"),
            { Status: > 0 } when answer.Location.StartsWith("https:", StringComparison.Ordinal)
                && at.StartsWith("http:", StringComparison.Ordinal) => (7, NotKnown(node, $"{at} redirects to HTTPS")),
            { Status: > 0 } => (5, NotKnown(node, $"{status}, and not with a page of Zabbix")),
            { State: "unknown" } => (8, NotKnown(node, $"{at}: {SecretText.Quote(answer.Text)}")),
            { State: "refused" } => Fail(9, $"nothing listens at {at}", $"run: systemctl restart {answer.Unit}"),
            { State: "stopped" } => Fail(10, $"{at} is not running", $"run: systemctl start {at}"),
            _ => Fail(11, $"{at} is not enabled", $"install it if it is missing, and run: systemctl enable --now {at}"),
        };

        bool Shows(string text) => answer.Text.Contains(text, StringComparison.Ordinal);

        (int, DrCheck) Fail(int rank, string finding, string remedy) =>
            (rank, Verdict.Fail(node, Expected, "an error", finding, $"On {node}, {remedy}."));
    }

    // The packages enable the web server, even if nobody ever sets the frontend up.
    private static DrCheck Unset(DrTopologyNode node, AuxiliaryReading? services)
    {
        const string Finding = "the frontend has no zabbix.conf.php";
        var remedy = services?.FrontendFile is { } file
            ? $"Run {new CmdletCall("Restore-DrConfiguration").With("Node", node.Name).With("Path", file)}."
            : $"Complete the frontend's setup wizard on {node.Name}.";
        return services?.FrontendFile is null && !node.Roles.Contains(NodeRole.Frontend)
            ? Verdict.Skipped(node.Name, $"{Finding}, so it counts as unused")
            : Verdict.Fail(node.Name, Expected, "no settings", Finding, remedy);
    }

    // An access rule or an unusual web server is no fault, and must not stop a gate.
    private static DrCheck NotKnown(string node, string why) =>
        Verdict.Skipped(node, $"it is not known whether the frontend works: {why}");

    [GeneratedRegex("""<output[^>]*msg-global[^>]*>(.*?)<div class="msg-buttons""", RegexOptions.Singleline)]
    private static partial Regex Warning();

    [GeneratedRegex("<[^>]*>")]
    private static partial Regex Tag();
}
