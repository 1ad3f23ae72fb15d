using System.Net;
using Etcdserverpb;
using Grpc.Core;
using ZabbixDR.Engine.Etcd.Health;
using ZabbixDR.Engine.Etcd.Snapshots;

namespace ZabbixDR.Engine.Etcd.Transport;

/// <summary>
/// A connection to one member, made for one operation or one look (<see cref="SharedReads"/>), so that the next one
/// uses renewed certificates and passwords. It sends nothing before the first call. When the member refuses a call
/// without a login, the connection logs in and repeats the call. Which calls need a login depends on the version
/// (3.4.42, 3.5.28 and 3.6.9 added the status, the members, the alarms and the leases).
/// </summary>
internal sealed class EtcdConnection : IDisposable
{
    /// <summary>
    /// The longest wait for one answer, without the time to connect. It is etcdctl's default.
    /// </summary>
    public static readonly TimeSpan AnswerTimeout = TimeSpan.FromSeconds(5);

    private readonly EtcdWire _wire;
    private readonly SharedReads? _look;
    private Metadata _headers = [];
    private EtcdMetrics? _metrics;

    private EtcdConnection(EtcdTarget target, EtcdWire wire, SharedReads? look) =>
        (Target, _wire, _look) = (target, wire, look);

    /// <summary>The member.</summary>
    public EtcdTarget Target { get; }

    /// <summary>When the member's certificate expires, in UTC; null without TLS.</summary>
    public DateTimeOffset? CertificateExpiresAt => _wire.Tls?.CertificateExpiresAt;

    /// <summary>
    /// True where the client certificate is that of etcd's user root. For calls without a token, the CN is the user.
    /// Unlike a login, they need no quorum.
    /// </summary>
    public bool IsRootByCertificate => _wire.Tls?.ClientName == "root";

    private Maintenance.MaintenanceClient MaintenanceCalls => new(_wire.Calls);

    private Etcdserverpb.Cluster.ClusterClient ClusterCalls => new(_wire.Calls);

    /// <summary>Prepares the connection.</summary>
    /// <exception cref="DrException">Those of <see cref="EtcdTarget"/> and <see cref="EtcdTls.Load"/>.</exception>
    public static async Task<EtcdConnection> ToAsync(EtcdTarget target, CancellationToken cancellation)
    {
        var whole = await SharedReads.ReadAsync(target, target.CompleteAsync, cancellation).ConfigureAwait(false);
        var wire = await SharedReads.ReadAsync((target, "wire"), _ => Task.FromResult(whole.Wire(whole)), cancellation)
            .ConfigureAwait(false);
        return new(whole, wire, SharedReads.Current);
    }

    /// <summary>The member's own status. It needs no quorum, unless the member requires a login by password.</summary>
    public async Task<StatusResponse> StatusAsync(CancellationToken cancellation)
    {
        var answer = await CallAsync(
            "Asking etcd for its status",
            options => MaintenanceCalls.StatusAsync(new StatusRequest(), options),
            cancellation).ConfigureAwait(false);
        answer.Version = SafeText.Of(answer.Version);
        return answer;
    }

    /// <summary>
    /// Logs in with the topology's user and password, unless it has none or the certificate is that of root. Needs a
    /// quorum. A refused call logs in by itself. This method is for a call that cannot be repeated, and saves the
    /// refused attempt.
    /// </summary>
    /// <exception cref="DrException">
    /// <c>EtcdPasswordWrong</c>, <c>EtcdLoginNeedsQuorum</c>, and those of a connection to the member.
    /// </exception>
    public Task LogInAsync(CancellationToken cancellation) =>
        _headers.Count > 0 || IsRootByCertificate ? Task.CompletedTask : AuthenticateAsync(cancellation);

    /// <summary>The revision after a linearizable read, which needs a quorum.</summary>
    public async Task<long> ReadRevisionAsync(CancellationToken cancellation) =>
        (await ReadHeaderAsync(linearizable: true, cancellation).ConfigureAwait(false)).Revision;

    /// <summary>The header of a read: the ids of the cluster and the member, the term and the revision.</summary>
    public async Task<ResponseHeader> ReadHeaderAsync(bool linearizable, CancellationToken cancellation)
    {
        // The health probe of etcdctl reads the key "health". It need not exist.
        var key = Google.Protobuf.ByteString.CopyFromUtf8(Target.ObservedKey ?? "health");
        var request = new RangeRequest { Key = key, CountOnly = true, Serializable = !linearizable };
        var answer = await KeysAsync(
            "Reading from etcd", (client, options) => client.RangeAsync(request, options), cancellation)
            .ConfigureAwait(false);
        return answer.Header;
    }

    /// <summary>The members as this one has them.</summary>
    /// <param name="linearizable">
    /// True for the cluster's list, which needs a quorum; false for this member's own.
    /// </param>
    public async Task<IReadOnlyCollection<Member>> MembersAsync(bool linearizable, CancellationToken cancellation)
    {
        var request = new MemberListRequest { Linearizable = linearizable };
        var answer = await CallAsync(
            "Listing etcd's members", options => ClusterCalls.MemberListAsync(request, options), cancellation)
            .ConfigureAwait(false);
        foreach (var member in answer.Members)
        {
            member.Name = SafeText.Of(member.Name);
        }

        return answer.Members;
    }

    /// <summary>
    /// Adds a learner, which gets its name when it starts. Needs a quorum, and every voter connected for five seconds.
    /// </summary>
    public Task AddLearnerAsync(string peerUrl, CancellationToken cancellation)
    {
        var request = new MemberAddRequest { IsLearner = true };
        request.PeerURLs.Add(peerUrl);
        return CallAsync(
            $"Adding {peerUrl} to etcd as a learner",
            options => ClusterCalls.MemberAddAsync(request, options),
            cancellation);
    }

    /// <summary>Promotes a learner to a voter. etcd refuses this until the learner has caught up.</summary>
    public Task PromoteAsync(ulong member, CancellationToken cancellation) => CallAsync(
        "Promoting a learner of etcd",
        options => ClusterCalls.MemberPromoteAsync(new MemberPromoteRequest { ID = member }, options),
        cancellation);

    /// <summary>Removes a member. Needs a quorum.</summary>
    public Task RemoveAsync(ulong member, CancellationToken cancellation) => CallAsync(
        "Removing a member of etcd",
        options => ClusterCalls.MemberRemoveAsync(new MemberRemoveRequest { ID = member }, options),
        cancellation);

    /// <summary>The member's metrics, which need no login; null where it does not give them on this port.</summary>
    public async Task<EtcdMetrics?> MetricsAsync(CancellationToken cancellation) =>
        _metrics ??= await ReadMetricsAsync(cancellation).ConfigureAwait(false);

    /// <summary>The alarms of all members, each with its member's id.</summary>
    public async Task<IReadOnlyList<AlarmMember>> AlarmsAsync(CancellationToken cancellation)
    {
        var request = new AlarmRequest { Action = AlarmRequest.Types.AlarmAction.Get };
        var answer = await CallAsync(
            "Reading etcd's alarms", options => MaintenanceCalls.AlarmAsync(request, options), cancellation)
            .ConfigureAwait(false);
        return answer.Alarms;
    }

    /// <summary>
    /// Starts the stream of a snapshot. It has no deadline, since its duration grows with the database.
    /// </summary>
    public AsyncServerStreamingCall<SnapshotMessage> Snapshot(CancellationToken cancellation) =>
        _wire.Calls.AsyncServerStreamingCall(
            new SnapshotMessage().Method(),
            null,
            new CallOptions(_headers, cancellationToken: cancellation),
            new SnapshotRequest());

    /// <summary>Sends a request to the key space.</summary>
    public Task<T> KeysAsync<T>(
        string tried, Func<KV.KVClient, CallOptions, AsyncUnaryCall<T>> start, CancellationToken cancellation) =>
        CallAsync(tried, options => start(new KV.KVClient(_wire.Calls), options), cancellation);

    /// <summary>Sends a request about users and roles.</summary>
    public Task<T> AuthAsync<T>(
        string tried, Func<Auth.AuthClient, CallOptions, AsyncUnaryCall<T>> start, CancellationToken cancellation) =>
        CallAsync(tried, options => start(new Auth.AuthClient(_wire.Calls), options), cancellation);

    /// <summary>The error for a failed call.</summary>
    public DrException Failure(string tried, RpcException error)
    {
        // Only a failure of the transport has an exception beneath it; etcd's own refusals have none.
        if (error.Status.DebugException is not null)
        {
            Target.Tunnel?.Forget();
        }

        return EtcdErrors.From(Target, _wire.Tls, tried, error);
    }

    /// <inheritdoc/>
    public void Dispose()
    {
        if (_look is null)
        {
            _wire.Dispose();
        }
    }

    /// <summary>Whether etcd has refused a login because it needs none.</summary>
    public static bool IsAuthenticationOff(DrException failure) =>
        failure.InnerException is RpcException { StatusCode: StatusCode.FailedPrecondition } rpc
        && rpc.Status.Detail.Contains("authentication is not enabled", StringComparison.Ordinal);

    /// <summary>Throws if a password would cross the network unencrypted.</summary>
    public void RequireEncryption()
    {
        if (Target is { UsesTls: false, Tunnel: null, Endpoint.IsLoopback: false })
        {
            throw EtcdErrors.EtcdPasswordUnprotected(Target);
        }
    }

    private async Task AuthenticateAsync(CancellationToken cancellation)
    {
        if (Target.Settings is not { User: { } user, Password: { } password })
        {
            return;
        }

        RequireEncryption();
        var tried = $"Logging in to etcd as {user}";
        var secret = Target.Secrets.Read(password, "etcd's password", cancellation);
        var request = new AuthenticateRequest { Name = user, Password = secret.Reveal() };
        try
        {
            var calls = new Auth.AuthClient(_wire.Calls);
            var answer = await SharedReads.ReadAsync(
                (_wire, "token"),
                stop => SendAsync(tried, options => calls.AuthenticateAsync(request, options), stop),
                cancellation).ConfigureAwait(false);
            _headers = new Metadata { { "token", answer.Token } };
        }
        catch (DrException failure) when (IsAuthenticationOff(failure))
        {
            // The calls need no login there.
        }
        catch (DrException failure)
            when (failure.Id is nameof(EtcdErrors.EtcdMemberTimedOut) or nameof(EtcdErrors.EtcdQuorumLost))
        {
            throw EtcdErrors.EtcdLoginNeedsQuorum(
                Target, tried, "the member answers, but did not complete the login in time", failure);
        }
    }

    private async Task<EtcdMetrics?> ReadMetricsAsync(CancellationToken cancellation)
    {
        // With TLS the member tells gRPC from HTTP by the content; without TLS, by the version.
        using var request = new HttpRequestMessage(HttpMethod.Get, Target.Metrics)
        {
            Version = _wire.Tls is null ? HttpVersion.Version11 : HttpVersion.Version20,
            VersionPolicy = HttpVersionPolicy.RequestVersionExact,
        };
        using var client = new HttpClient(_wire.Web, disposeHandler: false);
        client.Timeout = Target.Limits.Scale(AnswerTimeout);
        try
        {
            using var answer = await client.SendAsync(
                request, HttpCompletionOption.ResponseHeadersRead, cancellation).ConfigureAwait(false);
            answer.EnsureSuccessStatusCode();
            using var text = new StreamReader(
                await answer.Content.ReadAsStreamAsync(cancellation).ConfigureAwait(false));
            return await EtcdMetrics.ReadAsync(text, cancellation).ConfigureAwait(false);
        }
        catch (Exception error) when (error is HttpRequestException or IOException
            || (error is OperationCanceledException && !cancellation.IsCancellationRequested))
        {
            return null;
        }
    }

    private async Task<T> CallAsync<T>(
        string tried, Func<CallOptions, AsyncUnaryCall<T>> start, CancellationToken cancellation)
    {
        try
        {
            return await SendAsync(tried, start, cancellation).ConfigureAwait(false);
        }
        catch (DrException failure) when (Target.Settings is { User: not null, Password: not null }
            && EtcdErrors.WantsLogin(failure, hasToken: _headers.Count > 0))
        {
            // Without a leader, etcd answers a login only after seven seconds, and then with a timeout.
            if ((await MetricsAsync(cancellation).ConfigureAwait(false))?.HasLeader == false)
            {
                throw EtcdErrors.EtcdLoginNeedsQuorum(
                    Target, tried, "the member requires a login, but has no leader", failure);
            }

            await AuthenticateAsync(cancellation).ConfigureAwait(false);
            return await SendAsync(tried, start, cancellation).ConfigureAwait(false);
        }
    }

    private async Task<T> SendAsync<T>(
        string tried, Func<CallOptions, AsyncUnaryCall<T>> start, CancellationToken cancellation)
    {
        var deadline = Clock.Now.UtcDateTime + Target.ConnectTimeout + Target.Limits.Scale(AnswerTimeout);
        while (true)
        {
            try
            {
                using var call = start(new CallOptions(_headers, deadline, cancellation));
                return await call.ResponseAsync.ConfigureAwait(false);
            }
            catch (RpcException) when (cancellation.IsCancellationRequested)
            {
                throw new OperationCanceledException(cancellation);
            }
            catch (RpcException error) when (EtcdErrors.IsOvertakenByElection(error))
            {
                // The remaining members have just elected a leader: repeats the call within the same deadline.
            }
            catch (RpcException error)
            {
                throw Failure(tried, error);
            }
        }
    }
}
