using ZabbixDR.Engine.Runs.Locks;

namespace ZabbixDR.Engine.Runs;

/// <summary>A step that works on one node.</summary>
internal abstract record NodeStep : RunStep
{
    private const string Service = ".service";

    /// <summary>The node, for observing commands.</summary>
    protected INode Seen => RunNodes.Observe(Node!);

    /// <summary>The node, for changing commands.</summary>
    protected IChangingNode Changed => RunNodes.Change(Node!);

    /// <summary>The units that run once the step is done. See <see cref="DeadServices"/>.</summary>
    public virtual IEnumerable<string> LeavesRunning() => [];

    /// <summary>The unit that the step stops, freezes or fences; null if there is none.</summary>
    public virtual string? Stops() => null;

    /// <summary>Whether it makes services start at boot.</summary>
    public virtual bool Enables() => false;

    /// <summary>Whether its node is the primary once the step is done.</summary>
    public virtual bool MakesPrimary() => false;

    /// <summary>The configuration files that the step replaces.</summary>
    public virtual IEnumerable<string> ReplacesFiles() => [];

    public override IReadOnlyList<string>? AcceptedPrimaries() => MakesPrimary() ? [Node!] : null;

    /// <summary>Whether its service reads a copy of its configuration file, which each start here renews.</summary>
    public virtual bool StartsFromCopy() => false;

    /// <summary>Starts one of the units of <see cref="LeavesRunning"/>, and does not wait for it.</summary>
    public virtual async Task StartAgainAsync(string unit, CancellationToken cancellation)
    {
        // systemd does not start a unit that has failed too often, until its counter is reset.
        var reset = AsRoot("systemctl", "reset-failed", unit) with { AcceptedExitCodes = [0, 1] };
        await Changed.RunAsync(reset, cancellation).ConfigureAwait(false);
        await Changed.RunAsync(AsRoot("systemctl", "start", "--no-block", unit), cancellation).ConfigureAwait(false);
    }

    /// <summary>Creates a member's data directory if it does not exist.</summary>
    protected async Task MakeDirectoryAsync(string directory, string user, CancellationToken cancellation)
    {
        if (await NodeFiles.StatAsync(Seen, directory, cancellation).ConfigureAwait(false) is null)
        {
            await Changed.RunAsync(AsOwner.MakeFolder(directory, user, "0700"), cancellation).ConfigureAwait(false);
        }
    }

    /// <summary>
    /// The id of a step for a service. It contains the service's name, because a node can have several.
    /// </summary>
    protected static string Named(string what, INode node, string unit)
    {
        var name = unit.EndsWith(Service, StringComparison.Ordinal) ? unit[..^Service.Length] : unit;
        var safe = string.Concat(name.Select(letter => char.IsAsciiLetterOrDigit(letter) ? letter : '-'));
        return $"{what}-{safe}-{node.Name}";
    }

    /// <summary>
    /// A command that runs as root and changes no files. <see cref="AsOwner"/> is for commands that do.
    /// </summary>
    protected static ChangingCommand AsRoot(string program, params string[] arguments) =>
        new(program, arguments) { User = "root" };
}
