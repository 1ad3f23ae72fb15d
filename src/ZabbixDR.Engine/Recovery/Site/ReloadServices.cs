using ZabbixDR.Engine.Recovery.Steps.Systemd;
using ZabbixDR.Engine.Runs.Journals;

namespace ZabbixDR.Engine.Recovery.Site;

/// <summary>
/// Lets running services read their edited settings. Only Zabbix's own programs are restarted: they cannot reload.
/// Another service that cannot leaves the step incomplete, because its restart would end the database's connections.
/// </summary>
internal sealed record ReloadServices : NodeStep
{
    private string? _failure;

    public required string Run { get; init; }

    public required IReadOnlyList<string> Units { get; init; }

    /// <summary>Whether PostgreSQL runs there, and reloads too.</summary>
    public bool HasPostgres { get; init; }

    /// <summary>The files that a reload of Patroni does not put into effect.</summary>
    public IReadOnlyList<string> ReadAtNextStart { get; init; } = [];

    public bool Restarts { get; init; }

    /// <summary>Whether the Zabbix server is among the restarted units.</summary>
    public bool InterruptsZabbix { get; init; }

    private string Mark => $"{RunJournals.NodeFolder}/{Run}.{Id}";

    /// <summary>Plans the step; null if there is nothing to reload.</summary>
    public static ReloadServices? Plan(INode node, IReadOnlyList<string> units, bool hasPostgres, string run) =>
        units.Count == 0 && !hasPostgres ? null : new()
        {
            Id = $"reload-{node.Name}",
            Node = node.Name,
            What = $"Reload {string.Join(", ", hasPostgres ? units.Append("PostgreSQL") : units)}",
            Why = "A running service keeps the old addresses until it reads its settings again.",
            Commands =
                [.. units.Select(unit => $"systemctl reload {unit}").Concat(hasPostgres ? ["pg_ctl reload"] : [])],
            Idempotent = true,
            Proof = "The marker file exists. It is written once all of them have succeeded.",
            Undo = "Not needed.",
            TimeLimit = TimeSpan.FromMinutes(15),
            Run = run,
            Units = units,
            HasPostgres = hasPostgres,
        };

    public static ReloadServices? Restart(INode node, IReadOnlyList<string> units, bool hasServer, string run) =>
        Plan(node, units, hasPostgres: false, run) is not { } step ? null : step with
        {
            Id = $"restart-zabbix-{node.Name}",
            What = $"Restart {string.Join(", ", units)}",
            Why = "Zabbix reads addresses only at startup. With the old ones, it would not follow the next failover.",
            Commands = [.. units.Select(unit => $"systemctl restart {unit}")],
            Destructive = true,
            Restarts = true,
            InterruptsZabbix = hasServer,
        };

    public override async Task<StepState> LookAsync(CancellationToken cancellation)
    {
        if (_failure is not null)
        {
            return StepState.Incomplete(_failure);
        }

        return await NodeFiles.StatAsync(Seen, Mark, cancellation, user: null).ConfigureAwait(false) is null
            ? StepState.NotDone("they use the old settings")
            : StepState.Done("they have read the new settings");
    }

    public override async Task DoAsync(IProgress<OperationMessage>? messages, CancellationToken cancellation)
    {
        var paths = await Deployment.SettingsOf(Seen, cancellation).PathsAsync().ConfigureAwait(false);
        var commands = Units
            .Select(unit => (Name: unit, Command: AsRoot("systemctl", Restarts ? "restart" : "reload", unit))).ToList();
        if (HasPostgres)
        {
            var reload = new ChangingCommand(
                $"{paths.PostgresBinDirectory}/pg_ctl", "reload", "-D", paths.PostgresDataDirectory!);
            commands.Add(("PostgreSQL", reload with { User = Deployment.Topology.Postgres!.User }));
        }

        var failures = ReadAtNextStart
            .Select(path => $"Patroni takes etcd's addresses from {path} only at startup, so restart it when you can")
            .ToList();
        foreach (var (name, command) in commands)
        {
            try
            {
                await RunAsync(command, isPatroni: name == paths.PatroniUnit, cancellation).ConfigureAwait(false);
            }
            catch (DrException failure) when (!failure.MayBeOff)
            {
                failures.Add($"{name} has not read the new addresses, so restart it when you can ({failure.Finding})");
            }
        }

        _failure = failures.Count == 0 ? null : string.Join("; ", failures);
        if (_failure is null)
        {
            await Changed.RunAsync(AsOwner.Script("set -e; mark \"$1\"", Mark), cancellation).ConfigureAwait(false);
        }
    }

    // A hand-written unit of Patroni may lack ExecReload.
    private async Task RunAsync(ChangingCommand command, bool isPatroni, CancellationToken cancellation)
    {
        try
        {
            await Changed.RunAsync(command with { TimeLimit = StopUnit.Limit }, cancellation).ConfigureAwait(false);
        }
        catch (DrException failure) when (isPatroni && failure.Kind == DrErrorKind.Remote)
        {
            var patroni = await RunNodes.ChangePatroniAsync(Node!, cancellation).ConfigureAwait(false);
            await patroni.ReloadAsync(cancellation).ConfigureAwait(false);
        }
    }
}
