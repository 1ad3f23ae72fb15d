using ZabbixDR.Engine.Zabbix;

namespace ZabbixDR.Engine.Runs.Waits;

/// <summary>Reads one service again and again during a wait: its progress, and the last error in its logs.</summary>
/// <param name="node">The service's node.</param>
/// <param name="role">The service's role; null if <see cref="Unit"/> names the service.</param>
/// <param name="isAwaited">False if only its errors are of interest.</param>
internal sealed class WatchedService(DeploymentSession deployment, INode node, NodeRole? role, bool isAwaited)
{
    // A log may still have an error that was fixed. So it must be logged anew for this many readings.
    private const int Repeats = 3;

    private static readonly TimeSpan s_recent = TimeSpan.FromMinutes(2);
    private static readonly TimeSpan s_longestPatch = TimeSpan.FromDays(7);

    private readonly HashSet<string> _permanent = new(StringComparer.Ordinal);
    private UnitTraffic? _traffic;
    private ServiceLog? _log;
    private ServiceError? _last;
    private int _foundDown;
    private bool _wasRead;
    private ServiceError? _beforeWait;

    public string? Unit { get; init; }

    /// <summary>Whether the errors of a standby that cannot stream are left out.</summary>
    public bool IgnoresStream { get; init; }

    /// <summary>Reads the service. If that fails, the failure is its error.</summary>
    public async Task<WaitReport> ReadAsync(CancellationToken cancellation)
    {
        var (report, failure) = await DrException.TryAsync(() => AskAsync(cancellation)).ConfigureAwait(false);
        if (report is not null)
        {
            return report;
        }

        // A host that only reboots comes back in time, so the wait goes on. The operator knows better.
        var lost = failure!.MayBeOff && isAwaited ? ". If the host is lost, press Ctrl+C, and run Get-DrScenario" : "";
        return new(false, [$"The log on {node.Name} is unknown: {failure.Finding}{lost}"], false);
    }

    /// <summary>Evaluates a reading together with the earlier ones.</summary>
    internal WaitReport Evaluate(string unit, ServiceError? error, bool hasProgress, bool isDown)
    {
        if (!isDown && error?.Start is { State: ZabbixStartState.Upgrading } upgrade)
        {
            var text = $"Zabbix on {node.Name} is upgrading the database: {upgrade.Percent}% of the patches are done.";
            return new(HasProgress: true, [], IsHopeless: false) { Activity = text };
        }

        // A standby that cannot stream would follow a busy primary through the archive forever.
        hasProgress &= error is not { IsOfStream: true } || error == _last;
        _beforeWait = _wasRead ? _beforeWait : error;
        (_last, _wasRead) = (error, true);
        _foundDown = isDown ? _foundDown + 1 : 0;

        // Without PostgreSQL's programs, Patroni may still copy data again and again. That progress leads nowhere.
        if (error is { IsPermanent: true } && (!hasProgress || error.IsOfServerProgram))
        {
            _permanent.Add(error.Line);
        }
        else
        {
            _permanent.Clear();
        }

        var name = $"{unit} on {node.Name}{(isDown ? " is not running" : "")}";

        // A running service logs an error again as long as it matters. An earlier one counts only if it names a cause.
        var isOver = !isDown && error is { IsSpecific: false } && error == _beforeWait;
        string[] errors = (error, isDown) switch
        {
            (not null, _) when !isOver => [$"{name}, last error: {error.Line}"],
            (_, true) => [name],
            _ => [],
        };
        return new(hasProgress, errors, isAwaited && Math.Max(_permanent.Count, _foundDown) >= Repeats);
    }

    private async Task<WaitReport> AskAsync(CancellationToken cancellation)
    {
        // Zabbix may create its log file only during the wait.
        if (_log is null || (role == NodeRole.ZabbixServer && _log.File is null))
        {
            _log = role is { } known
                ? await ServiceLog.FindAsync(deployment.Topology, node, known, cancellation).ConfigureAwait(false)
                : await ServiceLog.OfUnitAsync(deployment.Topology, node, Unit!, cancellation).ConfigureAwait(false);
        }

        var unit = _log.Unit;
        var error = await (_log with { IgnoresStream = IgnoresStream })
            .ReadErrorAsync(node, s_recent, isRestarting: true, cancellation).ConfigureAwait(false);
        if (role == NodeRole.ZabbixServer && error is null)
        {
            // A patch of a large table logs nothing for hours.
            var earlier = await _log.ReadErrorAsync(node, s_longestPatch, isRestarting: false, cancellation)
                .ConfigureAwait(false);
            error = earlier?.Start?.State == ZabbixStartState.Upgrading ? earlier : null;
        }

        if (role == NodeRole.ZabbixServer && error is not null)
        {
            var remedy = ZabbixServerLog.RemedyFor(error, deployment.Topology);
            error = error with { Line = $"{error.Line.TrimEnd('.')}. {remedy}" };
        }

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
}
