using ZabbixDR.Engine.Nodes.Units;

namespace ZabbixDR.Engine.Recovery.Steps.Systemd;

/// <summary>
/// Starts units, now and at each boot. A mount whose server is lost too must not block the run, so a unit that is
/// enabled and does not run leaves the step incomplete.
/// </summary>
internal sealed record EnableUnits : NodeStep
{
    public required IReadOnlyList<string> Units { get; init; }

    /// <param name="id">The beginning of the step's id.</param>
    public static EnableUnits Plan(string id, INode node, IReadOnlyList<string> units) => new()
    {
        Id = $"{id}-{node.Name}",
        Node = node.Name,
        What = $"Enable {string.Join(", ", units)} at boot",
        Why = "They were enabled on the old host. Otherwise they would not start when the new host reboots.",
        Commands = [Enable(units).ToString()],
        Idempotent = true,
        Proof = "systemd reports none of them as disabled, and all as active.",
        Undo = $"systemctl disable {string.Join(' ', units)}",
        TimeLimit = TimeSpan.FromMinutes(3),
        Units = [.. units],
    };

    public override bool Enables() => true;

    public override async Task<StepState> LookAsync(CancellationToken cancellation)
    {
        var shown = await UnitProperties.ReadAsync(Seen, Units, "UnitFileState", cancellation).ConfigureAwait(false);
        var states = Units.Zip(shown, (unit, own) => $"{unit} is {own["UnitFileState"]}");
        var isEnabled = shown.All(own => own["UnitFileState"] != "disabled");
        var failed = isEnabled ? await FailedUnits.FindAsync(Seen, Units, cancellation).ConfigureAwait(false) : [];
        return failed.Count == 0
            ? new StepState(isEnabled, string.Join(", ", states))
            : StepState.Incomplete(await FailedUnits.DescribeAsync(Seen, failed, cancellation).ConfigureAwait(false));
    }

    public override async Task DoAsync(IProgress<OperationMessage>? messages, CancellationToken cancellation)
    {
        var units = await WithoutGeneratedAsync(cancellation).ConfigureAwait(false);
        if (units.Count == 0)
        {
            return;
        }

        try
        {
            await Changed.RunAsync(Enable(units) with { TimeLimit = TimeLimit }, cancellation).ConfigureAwait(false);
        }
        catch (DrException failure) when (failure.Kind == DrErrorKind.Remote)
        {
            if (!(await LookAsync(cancellation).ConfigureAwait(false)).IsDone)
            {
                throw;
            }
        }
    }

    // Debian enables an instance at each boot, as start.conf says. A permanent link would override that file.
    private async Task<IReadOnlyList<string>> WithoutGeneratedAsync(CancellationToken cancellation)
    {
        if (Units.FirstOrDefault(unit => DebianCluster.OfUnit(unit) is not null) is not { } instance)
        {
            return Units;
        }

        var shown = await UnitProperties.ReadAsync(Seen, instance, "UnitFileState", cancellation).ConfigureAwait(false);
        return shown["UnitFileState"] == "enabled-runtime" ? [.. Units.Except([instance])] : Units;
    }

    private static ChangingCommand Enable(IReadOnlyList<string> units) =>
        AsRoot("systemctl", ["--quiet", "enable", "--now", .. units]);
}
