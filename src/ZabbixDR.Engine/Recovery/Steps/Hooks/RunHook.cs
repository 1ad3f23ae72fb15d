using ZabbixDR.Engine.Nodes.Local;
using ZabbixDR.Engine.Runs.Prerequisites;
using ZabbixDR.Engine.Runs.Waits;

namespace ZabbixDR.Engine.Recovery.Steps.Hooks;

/// <summary>
/// Runs a hook of the topology on this machine, with the site and the run as arguments. The command itself always comes
/// from the topology: a resumed run may have its plan from a node, which must not choose what runs here.
/// </summary>
internal sealed record RunHook : RunStep
{
    private string? _end;

    public required string Hook { get; init; }
    public required string Site { get; init; }
    public required string Run { get; init; }

    /// <summary>Disconnects a lost site. The run stops if this fails.</summary>
    public static RunHook? Fence(HookSettings? hooks, string site, string run) => Plan(
        nameof(HookSettings.Fence),
        hooks?.Fence,
        site,
        run,
        $"Fence site {site} with your own command",
        "If the lost site came back while the network link is down, there would be a split brain: two primaries.");

    /// <summary>Redirects the users to a site.</summary>
    public static RunHook? DnsUpdate(HookSettings? hooks, string site, string run) => Plan(
        nameof(HookSettings.DnsUpdate),
        hooks?.DnsUpdate,
        site,
        run,
        $"Redirect the users to site {site} with your own command",
        "The service runs at that site now.");

    /// <summary>Notifies people.</summary>
    public static RunHook? Notify(HookSettings? hooks, string site, string run) => Plan(
        nameof(HookSettings.Notify),
        hooks?.Notify,
        site,
        run,
        "Notify people with your own command",
        "The service has moved to another site.");

    /// <summary>
    /// Finds the program of each hook on this machine, and does not run it: a hook knows no rehearsal, and would fence
    /// a site that serves.
    /// </summary>
    /// <returns>For each hook its name, its command, and whether there is such a program.</returns>
    public static async Task<IReadOnlyList<(string Hook, string Command, bool IsFound)>> FindProgramsAsync(
        HookSettings? hooks, CancellationToken cancellation)
    {
        (string Hook, string? Command)[] all =
        [
            (nameof(HookSettings.Fence), hooks?.Fence),
            (nameof(HookSettings.DnsUpdate), hooks?.DnsUpdate),
            (nameof(HookSettings.Notify), hooks?.Notify),
        ];
        var found = new List<(string, string, bool)>();
        foreach (var (hook, command) in all.Where(one => one.Command is not null))
        {
            found.Add((hook, command!, await ThisMachine.HasProgramAsync(command!, cancellation)
                .ConfigureAwait(false)));
        }

        return found;
    }

    public override IEnumerable<Prerequisite> Needs() => [new HookNeeded(Hook) { IsOptional = true }];

    public override IEnumerable<AwaitedService> Awaits() => [];

    public override Task<StepState> LookAsync(CancellationToken cancellation) =>
        Task.FromResult(_end is null ? StepState.NotDone("it has not run yet") : StepState.Done(_end));

    public override async Task DoAsync(IProgress<OperationMessage>? messages, CancellationToken cancellation)
    {
        var command = CommandIn(Deployment.Topology.Hooks, Hook);
        var isKnown = Deployment.Topology.Sites.Any(site => site.Name == Site) && RunIdentity.IsId(Run);
        if (command is null || !isKnown)
        {
            throw HookMissing();
        }

        var line = $"{command} {Site} {Run}";
        var (exitCode, said) = await ThisMachine.RunAsync(line, cancellation).ConfigureAwait(false);
        if (exitCode == 0)
        {
            _end = said.Length == 0 ? "it succeeded" : said;
            return;
        }

        // The service runs by then, and must not wait for a name server.
        var failure = HookFailed(line, exitCode, said);
        if (Hook == nameof(HookSettings.Fence))
        {
            throw failure;
        }

        messages?.Report(new OperationMessage(IsWarning: true, failure.Message));
        _end = $"it failed with exit code {exitCode}";
    }

    private static string? CommandIn(HookSettings? hooks, string hook) => hook switch
    {
        nameof(HookSettings.Fence) => hooks?.Fence,
        nameof(HookSettings.DnsUpdate) => hooks?.DnsUpdate,
        nameof(HookSettings.Notify) => hooks?.Notify,
        _ => null,
    };

    private static RunHook? Plan(string hook, string? command, string site, string run, string what, string why) =>
        command is null ? null : new RunHook
        {
            Id = $"hook-{hook.ToLowerInvariant()}-{site}",
            What = what,
            Why = why,
            Commands = [$"(on this machine) {command} {site} {run}"],
            Proof = "The command ends with exit code 0.",
            Undo = "How to undo it depends on your own command.",
            TimeLimit = TimeSpan.FromMinutes(5),
            Hook = hook,
            Site = site,
            Run = run,
        };

    /// <error>The topology lacks a hook or a site that the run was planned with.</error>
    private DrException HookMissing() => DrException.Of(
        DrErrorKind.Precondition,
        null,
        What,
        $"the topology on the management host has no hook {Hook} or no site {Site}",
        "Resume the run with the topology file that it was planned with.");

    /// <error>A hook of the topology ended with an error.</error>
    private DrException HookFailed(string line, int exitCode, string said) => DrException.Of(
        DrErrorKind.Remote,
        null,
        What,
        $"exit code {exitCode}{(said.Length == 0 ? "" : $": {said}")}",
        $"Run it yourself: {line}");

    // Optional: the search knows no shell syntax. The only hook that stops a run is its first step.
    private sealed record HookNeeded(string Hook) : Prerequisite(Node: null)
    {
        public override async Task TryAsync(DeploymentSession deployment, CancellationToken cancellation)
        {
            if (CommandIn(deployment.Topology.Hooks, Hook) is { } command
                && !await ThisMachine.HasProgramAsync(command, cancellation).ConfigureAwait(false))
            {
                throw HookProgramMissing(command);
            }
        }

        /// <error>The program of a hook is not installed on the management host.</error>
        private DrException HookProgramMissing(string command) => DrException.Of(
            DrErrorKind.Precondition,
            null,
            $"Looking for the hook {Hook}",
            $"the management host has no program for: {command}",
            "Install the program, or correct hooks in the topology file.");
    }
}
