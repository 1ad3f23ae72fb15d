using Etcdserverpb;
using ZabbixDR.Engine.Etcd.Transport;

namespace ZabbixDR.Engine.Etcd.Health;

/// <summary>Probes one member: reads its status, and proves with a linearizable read that it has a quorum.</summary>
internal static class EndpointProbe
{
    private const string NoLeader = "It has no leader: there is no quorum.";

    /// <summary>
    /// Probes the member. Its failure is part of the result; only a missing file or secret on this machine throws.
    /// </summary>
    public static Task<EndpointFinding> LookAsync(EtcdTarget target, CancellationToken cancellation) =>
        LookAsync(target, null, cancellation);

    /// <summary>Probes the member, and then asks it more on the same connection, if it answers at once.</summary>
    public static async Task<EndpointFinding> LookAsync(
        EtcdTarget target, Func<EtcdConnection, Task>? more, CancellationToken cancellation)
    {
        var clock = ElapsedTimer.StartNew();
        var found = new EtcdEndpoint
        {
            Name = target.Name,
            Site = target.Node.Site,
            Endpoint = target.Endpoint,
            State = EtcdEndpointState.Healthy,
            Elapsed = default,
        };
        DrException? failure = null;
        EtcdConnection? connection = null;
        try
        {
            connection = await EtcdConnection.ToAsync(target, cancellation).ConfigureAwait(false);
            found = found with { Endpoint = connection.Target.Endpoint };
            found = await DescribeAsync(connection, found, cancellation).ConfigureAwait(false);
            found = found with { Quota = (await connection.MetricsAsync(cancellation).ConfigureAwait(false))?.Quota };
            found = found.State == EtcdEndpointState.Healthy && found.IsLearner is false
                ? await ProveAsync(connection, found, cancellation).ConfigureAwait(false)
                : found;
            await (more?.Invoke(connection) ?? Task.CompletedTask).ConfigureAwait(false);
        }
        catch (DrException error) when (error.Kind is not (DrErrorKind.Precondition or DrErrorKind.InvalidInput))
        {
            failure = error;
            var metrics = error.Id == nameof(EtcdErrors.EtcdLoginNeedsQuorum)
                ? await connection!.MetricsAsync(cancellation).ConfigureAwait(false)
                : null;
            if (found.Version is not null)
            {
                // The member may have lost its leader while the failed read waited.
                var again = await DrException.TryAsync(() => connection!.StatusAsync(cancellation))
                    .ConfigureAwait(false);
                found = found with { HasLeader = again.Value is { } status ? status.Leader != 0 : null };
            }

            found = found.Version is null && metrics is not null ? Describe(found, metrics) : found;
            found = found with
            {
                HasLeader = found.HasLeader ?? metrics?.HasLeader,
                State = StateOf(error.Kind, answered: found.Version is not null),
                Reason = metrics?.HasLeader == false ? $"{NoLeader} {error.Remedy}" : error.Message,
            };
        }
        finally
        {
            connection?.Dispose();
        }

        found = found with { CertificateExpiresAt = connection?.CertificateExpiresAt, Elapsed = clock.Elapsed };
        return new EndpointFinding(found, failure);
    }

    // Some versions give their status only to the role root, which can change the cluster. The metrics and the header
    // of a read tell an observer the same.
    private static async Task<EtcdEndpoint> DescribeAsync(
        EtcdConnection connection, EtcdEndpoint found, CancellationToken cancellation)
    {
        try
        {
            return Describe(found, await connection.StatusAsync(cancellation).ConfigureAwait(false));
        }
        catch (DrException denied) when (denied.Kind == DrErrorKind.Permission && connection.Target.ObservedKey != null)
        {
            if (await connection.MetricsAsync(cancellation).ConfigureAwait(false) is not { HasLeader: { } led } metrics)
            {
                throw;
            }

            var header = await connection.ReadHeaderAsync(linearizable: false, cancellation).ConfigureAwait(false);
            return Describe(found, metrics) with
            {
                ClusterId = Id(header.ClusterId),
                RaftTerm = header.RaftTerm,
                HasLeader = led,
                IsLeader = metrics.IsLeader,
                IsLearner = metrics.IsLearner is true,
                State = led ? EtcdEndpointState.Healthy : EtcdEndpointState.Unhealthy,
                Reason = led ? null : $"{NoLeader} Start the missing members.",
            };
        }
    }

    private static EtcdEndpoint Describe(EtcdEndpoint found, StatusResponse status) => found with
    {
        MemberId = Id(status.Header.MemberId),
        ClusterId = Id(status.Header.ClusterId),
        HasLeader = status.Leader != 0,
        IsLeader = status.Leader == status.Header.MemberId,
        IsLearner = status.IsLearner,
        Version = status.Version,
        DbSize = status.DbSize,
        DbSizeInUse = status.DbSizeInUse,
        RaftIndex = status.RaftIndex,
        RaftAppliedIndex = status.RaftAppliedIndex,
        RaftTerm = status.RaftTerm,
        Revision = status.Header.Revision,
        State = status.Leader == 0 ? EtcdEndpointState.Unhealthy : EtcdEndpointState.Healthy,
        Reason = status.Leader == 0 ? $"{NoLeader} Start the missing members." : null,
    };

    private static EtcdEndpoint Describe(EtcdEndpoint found, EtcdMetrics metrics) => found with
    {
        MemberId = metrics.MemberId,
        IsLeader = metrics.HasLeader == false ? false : null,
        IsLearner = metrics.IsLearner,
        Version = metrics.Version,
        DbSize = metrics.DbSize,
        DbSizeInUse = metrics.DbSizeInUse,
        Quota = metrics.Quota,
        RaftIndex = metrics.Applied > metrics.Committed ? metrics.Applied : metrics.Committed,
        RaftAppliedIndex = metrics.Applied,
        Revision = metrics.Revision,
    };

    private static async Task<EtcdEndpoint> ProveAsync(
        EtcdConnection connection, EtcdEndpoint found, CancellationToken cancellation)
    {
        await connection.LogInAsync(cancellation).ConfigureAwait(false);
        var clock = ElapsedTimer.StartNew();
        var revision = await connection.ReadRevisionAsync(cancellation).ConfigureAwait(false);
        var latency = clock.Elapsed;
        var alarms = await connection.AlarmsAsync(cancellation).ConfigureAwait(false);
        var own = alarms.Where(alarm => Id(alarm.MemberID) == found.MemberId)
            .Select(alarm => Known(alarm.Alarm)).ToList();
        found = found with { Revision = revision, Latency = latency, Alarms = own };
        var remedies = own.Select(alarm => RemedyFor(alarm, revision));
        return own.Count == 0 ? found : found with
        {
            State = EtcdEndpointState.Unhealthy,
            Reason = $"It has raised the alarm {string.Join(", ", own)}. {string.Join(" ", remedies)}",
        };
    }

    private static EtcdEndpointState StateOf(DrErrorKind kind, bool answered) => kind switch
    {
        DrErrorKind.Authentication or DrErrorKind.Permission => EtcdEndpointState.Refused,
        DrErrorKind.Unreachable or DrErrorKind.Timeout when !answered => EtcdEndpointState.Unreachable,
        _ => EtcdEndpointState.Unhealthy,
    };

    private static EtcdAlarm Known(AlarmType alarm) => alarm switch
    {
        AlarmType.Nospace => EtcdAlarm.NoSpace,
        AlarmType.Corrupt => EtcdAlarm.Corrupt,
        _ => EtcdAlarm.Other,
    };

    private static string RemedyFor(EtcdAlarm alarm, long revision) => alarm switch
    {
        EtcdAlarm.NoSpace => $"Run etcdctl compact {revision} and etcdctl defrag --cluster, or raise "
            + "quota-backend-bytes. Then run etcdctl alarm disarm.",
        EtcdAlarm.Corrupt => "Remove the member, add it again with an empty data directory, and run etcdctl alarm "
            + "disarm.",
        _ => "See etcd's log.",
    };

    // In the format of etcdctl.
    private static string Id(ulong id) => id.ToString("x", CultureInfo.InvariantCulture);
}
