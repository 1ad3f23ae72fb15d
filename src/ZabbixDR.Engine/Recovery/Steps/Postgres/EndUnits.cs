using ZabbixDR.Engine.Nodes.Units;

namespace ZabbixDR.Engine.Recovery.Steps.Postgres;

/// <summary>
/// Stops the transient units that a run left on a node, and removes their files, the socket folder of the run's server
/// and the saved passwords.
/// </summary>
internal sealed record EndUnits : NodeStep
{
    private IEnumerable<string> Paths =>
        new[] { StandaloneServer.FolderOf(Run), SavePasswords.FileOf(Run), Data }.OfType<string>();

    private IEnumerable<UnitName> UnitNames => Units.Select(step => new UnitName(Run, step));

    public required string Run { get; init; }
    public required IReadOnlyList<string> Units { get; init; }

    /// <summary>Data that the units have made, which is deleted with them.</summary>
    public string? Data { get; init; }

    /// <param name="run">The run that started the units.</param>
    /// <param name="what">What the step does in this plan.</param>
    /// <param name="why">The reason in this plan.</param>
    /// <param name="units">The second part of each unit's name.</param>
    public static EndUnits Plan(INode node, string run, string what, string why, params string[] units) => new()
    {
        Id = $"delete-files-{node.Name}",
        Node = node.Name,
        What = what,
        Why = why,
        Commands =
        [
            .. units.Select(unit => $"systemctl stop {new UnitName(run, unit)}"),
            $"rm -rf -- {StandaloneServer.FolderOf(run)} {SavePasswords.FileOf(run)}",
        ],
        Destructive = true,
        Idempotent = true,
        Proof = "The node has no unit of these names, and the socket folder is gone.",
        Undo = "Nothing to undo: no data is touched.",
        TimeLimit = TimeSpan.FromMinutes(15),
        Run = run,
        Units = [.. units],
    };

    public override async Task<StepState> LookAsync(CancellationToken cancellation)
    {
        var units = FindUnitsAsync(cancellation);
        var files = Task.WhenAll(Paths.Select(path => NodeFiles.StatAsync(Seen, path, cancellation)));
        await Task.WhenAll(units, files).ConfigureAwait(false);
        var left = (await units.ConfigureAwait(false)).Select(unit => $"{unit.Name} is {unit.State}")
            .Concat((await files.ConfigureAwait(false)).OfType<NodeFile>().Select(file => $"{file.Path} exists"));
        return left.FirstOrDefault() is { } first ? StepState.NotDone(first) : StepState.Done("no unit is left");
    }

    public override async Task DoAsync(IProgress<OperationMessage>? messages, CancellationToken cancellation)
    {
        foreach (var unit in await FindUnitsAsync(cancellation).ConfigureAwait(false))
        {
            if (unit.Ended is null)
            {
                await NodeUnits.CancelAsync(Changed, unit.Name, cancellation).ConfigureAwait(false);
            }

            await NodeUnits.ForgetAsync(Changed, unit.Name, cancellation).ConfigureAwait(false);
        }

        await Changed.RunAsync(AsOwner.Remove([.. Paths]), cancellation).ConfigureAwait(false);
    }

    private async Task<IEnumerable<UnitReading>> FindUnitsAsync(CancellationToken cancellation)
    {
        var reading = UnitNames.Select(unit => NodeUnits.FindAsync(Seen, unit, cancellation));
        return (await Task.WhenAll(reading).ConfigureAwait(false)).Where(unit => unit.State != UnitState.Absent);
    }
}
