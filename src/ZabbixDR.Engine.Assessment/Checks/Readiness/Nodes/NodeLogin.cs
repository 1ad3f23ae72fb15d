namespace ZabbixDR.Engine.Checks.Readiness.Nodes;

/// <summary>
/// The login shell prints nothing before a command. This module ignores such text, but rsync and scp fail.
/// </summary>
internal sealed class NodeLogin : NodeCheck<string>
{
    private const string Expected = "prints nothing";
    private const string Finding = "the login shell prints text before each command: "
        + "scp, rsync and pgBackRest over SSH fail";
    private const string Remedy = "Find the line in .bashrc, .cshrc or config.fish of the login user, "
        + "or in /etc/bashrc and /etc/profile.d. Run it only in interactive shells: [ -t 1 ] && …";

    public override string Id => "node.login";

    public override string Title => "The login shell prints nothing before a command";

    public override string Tries => "Starts a login shell on each node, and reads what it prints.";

    public override DrCheck Evaluate(DrTopologyNode node, string facts, CheckThresholds limits) =>
        facts.Length > 0
            ? Verdict.Warn(node.Name, Expected, $"prints: {facts}", Finding, Remedy)
            : Verdict.Pass(node.Name, Expected, Expected);

    protected override async Task<string> ReadAsync(CheckContext context, INode node, CancellationToken cancellation)
    {
        // With a reader of lines, the command has a login shell of its own.
        await node.RunAsync(new ObservingCommand("true"), _ => { }, cancellation).ConfigureAwait(false);
        return node.LoginOutput;
    }
}
