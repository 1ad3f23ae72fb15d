namespace ZabbixDR.Engine.Runs.Prerequisites;

/// <summary>A user of a node can run a program.</summary>
internal sealed record ProgramNeeded(string Node, string User, string Program) : Prerequisite(Node)
{
    public override async Task TryAsync(DeploymentSession deployment, CancellationToken cancellation)
    {
        const string Script = """if [ -x "$(command -v -- "$1")" ]; then echo found; fi""";
        var find = new ObservingCommand("sh", "-c", Script, "sh", Program)
        {
            User = User,
            Title = $"a script that looks for {Program}",
            IsSteady = true,
            IsQuick = true,
        };
        if ((await deployment.Nodes.Get(Node!).RunAsync(find, cancellation).ConfigureAwait(false)).Lines.Count == 0)
        {
            throw StepProgramMissing();
        }
    }

    /// <error>A program that a step of the plan needs is not installed.</error>
    private DrException StepProgramMissing() => DrException.Refusal(
        DrErrorKind.Precondition,
        Node,
        $"Looking for {Program}",
        $"{User} finds no such program, and a step of the plan runs it",
        "Install it, or correct its path in the topology file.");
}
