using ZabbixDR.Engine.Deployment;
using ZabbixDR.Engine.Nodes;
using ZabbixDR.Engine.Nodes.Probes;
using ZabbixDR.Engine.Patroni.Config;
using ZabbixDR.Engine.Topology;

namespace ZabbixDR.Engine.Runs.Waits;

/// <summary>Reads one service again and again during a wait: its progress, and the last error in its logs.</summary>
/// <param name="deployment">The deployment.</param>
/// <param name="node">The service's node.</param>
/// <param name="role">The service's role.</param>
/// <param name="isAwaited">False if only its errors are of interest.</param>
internal sealed class WatchedService(DeploymentSession deployment, INode node, NodeRole role, bool isAwaited)
{
    // A log may still have an error that was fixed. So it must be logged anew for this many readings.
    private const int Repeats = 3;

    // With logging_collector or log.dir, the journal has only the first lines.
    private const string FilesScript =
        """
        postgres=
        if cd -- "$1"; then postgres=$(sed -n '1s/^[a-z]* //p' current_logfiles); fi
        for log in "$2" "$postgres"; do
            [ -z "$(find "$log" -mmin -2)" ] || tail -n 200 -- "$log"
        done
        true
        """;

    private readonly HashSet<string> _permanent = new(StringComparer.Ordinal);
    private UnitTraffic? _traffic;
    private PatroniOnNode? _patroni;
    private ServiceError? _last;
    private int _foundDown;

    /// <summary>Reads the service. If that fails, the failure is its error.</summary>
    public async Task<WaitReport> ReadAsync(CancellationToken cancellation)
    {
        var (report, failure) = await DrException.TryAsync(() => AskAsync(cancellation)).ConfigureAwait(false);
        return report ?? new(false, [$"The log on {node.Name} is unknown: {failure!.Finding}"], false);
    }

    /// <summary>Evaluates a reading together with the earlier ones.</summary>
    internal WaitReport Evaluate(string unit, ServiceError? error, bool hasProgress, bool isDown)
    {
        // A standby that cannot stream would follow a busy primary through the archive forever.
        hasProgress &= error is not { IsOfStream: true } || error == _last;
        _last = error;
        _foundDown = isDown ? _foundDown + 1 : 0;
        if (error is { IsPermanent: true } && !hasProgress)
        {
            _permanent.Add(error.Line);
        }
        else
        {
            _permanent.Clear();
        }

        var name = $"{unit} on {node.Name}{(isDown ? " does not run" : "")}";
        string[] errors = (error, isDown) switch
        {
            (not null, _) => [$"{name}, last error: {error.Line}"],
            (_, true) => [name],
            _ => [],
        };
        return new(hasProgress, errors, isAwaited && Math.Max(_permanent.Count, _foundDown) >= Repeats);
    }

    private async Task<WaitReport> AskAsync(CancellationToken cancellation)
    {
        var platform = await NodePlatform.ReadAsync(node, cancellation).ConfigureAwait(false);
        var paths = new NodePaths(deployment.Topology, platform);
        var unit = paths.UnitOf(role)!;
        var error = await ReadErrorAsync(paths, unit, cancellation).ConfigureAwait(false);
        if (!isAwaited)
        {
            return Evaluate(unit, error, hasProgress: false, isDown: false);
        }

        _traffic ??= new UnitTraffic(node, unit);
        var hasProgress = role != NodeRole.ZabbixServer
            && await _traffic.HasGrownAsync(cancellation).ConfigureAwait(false);
        var state = await UnitReport.ReadAsync(node, unit, cancellation).ConfigureAwait(false);

        // An inactive unit without an error may have a start job that waits for other units.
        return Evaluate(unit, error, hasProgress, state.IsDown && (error is not null || state.ActiveState == "failed"));
    }

    private async Task<ServiceError?> ReadErrorAsync(NodePaths paths, string unit, CancellationToken cancellation)
    {
        if (role == NodeRole.ZabbixServer
            && await ZabbixServerLog.ReadErrorAsync(deployment, node, cancellation).ConfigureAwait(false) is { } error)
        {
            return error;
        }

        var journal = new ObservingCommand(
            "journalctl", "--no-pager", "-qa", "--no-hostname", "--since=-2min", "-n", "300", "-u", unit)
        {
            User = "root",
        };
        List<string> log = [.. (await node.RunAsync(journal, cancellation).ConfigureAwait(false)).Lines];
        if (role == NodeRole.Postgres && deployment.Topology.Postgres is { } postgres)
        {
            var reading = async () =>
                (await PatroniOnNode.ReadAsync(deployment.Topology, node, cancellation).ConfigureAwait(false))!;
            _patroni ??= (await DrException.TryAsync(reading).ConfigureAwait(false)).Value;
            var own = _patroni?.Text("log", "dir") is { } folder ? $"{folder}/patroni.log" : "";
            var files = new ObservingCommand("sh", "-c", FilesScript, "sh", paths.PostgresDataDirectory!, own)
            {
                User = postgres.User,
                Title = "a script that reads the logs of PostgreSQL and Patroni",
            };
            log.AddRange((await node.RunAsync(files, cancellation).ConfigureAwait(false)).Lines);
        }

        return ServiceError.In(log);
    }
}
