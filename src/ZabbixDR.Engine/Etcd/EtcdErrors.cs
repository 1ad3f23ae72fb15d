using System.Net.Sockets;
using System.Security.Authentication;
using Grpc.Core;
using ZabbixDR.Engine.Etcd.Members;
using ZabbixDR.Engine.Etcd.Transport;

namespace ZabbixDR.Engine.Etcd;

/// <summary>The errors of calls to etcd's members.</summary>
internal static class EtcdErrors
{
    // etcd's own texts, from api/v3rpc/rpctypes/error.go: the gRPC status alone does not distinguish them.
    private const string WrongPassword = "authentication failed, invalid user ID or password";
    private const string UserEmpty = "user name is empty";
    private const string InvalidToken = "invalid auth token";
    private const string OldRevision = "revision of auth store is old";
    private const string UserUnknown = "etcdserver: user name not found";
    private const string Unhealthy = "etcdserver: unhealthy cluster";
    private const string NotInSync = "in sync with leader";
    private const string Election = "etcdserver: leader changed";
    private static readonly string[] s_noQuorum = ["no leader", "request timed out", "leader failed"];

    /// <summary>The error for a failed call.</summary>
    /// <param name="target">The member.</param>
    /// <param name="tls">The connection's TLS; null where there is none.</param>
    /// <param name="tried">The action, as a noun phrase.</param>
    /// <param name="error">The exception from gRPC.</param>
    public static DrException From(EtcdTarget target, EtcdTls? tls, string tried, RpcException error) =>
        TunnelFailure(target, error) ?? HandshakeFailure(target, tls, error) ?? error.StatusCode switch
        {
            _ when Beneath<TimeoutException>(error) is { } late => EtcdMemberUnreachable(target, late.Message, late),
            _ when Says(error, WrongPassword) => EtcdPasswordWrong(target, error),
            _ when LacksLogin(error) || Says(error, UserUnknown) => EtcdLoginMissing(target, tried, error),
            _ when Says(error, Unhealthy) => EtcdMembersUnsettled(target, tried, error),
            _ when Says(error, NotInSync) => EtcdLearnerBehind(target, tried, error),
            StatusCode.PermissionDenied => EtcdPermissionDenied(target, tried, error),
            _ when Array.Exists(s_noQuorum, text => Says(error, "etcdserver: " + text)) =>
                EtcdQuorumLost(target, tried, error.Status.Detail, error),
            StatusCode.DeadlineExceeded => EtcdMemberTimedOut(target, tried, error),
            StatusCode.Unavailable => EtcdMemberUnreachable(target, Innermost(error)),
            StatusCode.Internal when Beneath<SocketException>(error) is not null =>
                EtcdMemberUnreachable(target, Innermost(error)),
            _ => EtcdRequestFailed(target, tried, error),
        };

    /// <summary>The error for a failure of SSH, or of the relay on the node.</summary>
    public static DrException OfTunnel(EtcdTarget target, DrException failure) =>
        failure.Kind is DrErrorKind.Unreachable or DrErrorKind.Timeout
            ? EtcdMemberUnreachable(target, failure.Finding, failure)
            : failure;

    private static DrException? TunnelFailure(EtcdTarget target, RpcException error)
    {
        if (Beneath<DrException>(error) is { } failure)
        {
            return OfTunnel(target, failure);
        }

        // The port is open, but does not answer without TLS.
        return target.Listener?.Obstacle is { } obstacle && Beneath<IOException>(error) is not null
            ? EtcdViaSshUnavailable(target, obstacle)
            : null;
    }

    /// <error>The member's TLS settings, needed to connect through SSH, cannot be read.</error>
    private static DrException EtcdViaSshUnavailable(EtcdTarget target, DrException cause) => DrException.Of(
        DrErrorKind.Permission,
        target.Name,
        "Connecting to etcd through SSH",
        $"the member does not answer without TLS, and its TLS settings cannot be read ({cause.Finding})",
        "Reading them needs the sudo profile Operate. Or name certificates on the management host in etcd.caFile, "
        + "etcd.certFile and etcd.keyFile.",
        cause);

    private static DrException? HandshakeFailure(EtcdTarget target, EtcdTls? tls, RpcException error)
    {
        if (tls?.Refusal is { } refusal)
        {
            return EtcdServerCertificateUntrusted(target, refusal, error);
        }

        var cause = Beneath<AuthenticationException>(error) ?? RefusalInTls(error);
        if (cause is null && tls?.Failure is { } failure)
        {
            cause = RefusalInTls(failure);
        }

        if (cause is null && tls is { IsUnheard: true })
        {
            cause = Beneath<IOException>(error);
        }

        return cause is null ? null : EtcdHandshakeFailed(target, cause);
    }

    /// <summary>
    /// Whether a new leader was elected while a request waited. etcd reports this before it has done anything: for a
    /// read that asks the leader for its commit index, which includes a login, and for the lookup of a lease
    /// (server/etcdserver/read/read.go, v3_server.go).
    /// </summary>
    public static bool IsOvertakenByElection(RpcException error) => Says(error, Election);

    /// <summary>
    /// Whether a refused call may succeed after a login. Without a token, the member takes the client certificate's CN
    /// as the user. That user may not exist, or may have fewer permissions.
    /// </summary>
    public static bool WantsLogin(DrException failure, bool hasToken) => failure.InnerException is RpcException error
        && (LacksLogin(error)
            || (!hasToken && (error.StatusCode == StatusCode.PermissionDenied || Says(error, UserUnknown))));

    /// <error>etcd has no quorum, and password authentication requires one.</error>
    public static DrException EtcdLoginNeedsQuorum(
        EtcdTarget target, string tried, string cameBack, Exception cause) => DrException.Of(
        DrErrorKind.Remote,
        target.Name,
        tried,
        $"{cameBack}: etcd has no quorum, and password authentication requires one",
        "Start the missing members. A client certificate with CN=root needs no login: name one in etcd.certFile and "
        + "etcd.keyFile.",
        cause);

    /// <error>The etcd member answers, but has no quorum.</error>
    public static DrException EtcdQuorumLost(
        EtcdTarget target, string tried, string cameBack, Exception? cause) => DrException.Of(
        DrErrorKind.Remote,
        target.Name,
        tried,
        $"the member answers, but has no quorum ({cameBack})",
        "Find the missing members with Test-EtcdEndpoint, and start them.",
        cause);

    /// <error>No etcd member is healthy.</error>
    public static DrException EtcdHasNoHealthyMember(string tried, IEnumerable<EtcdEndpoint> endpoints, string remedy)
    {
        var reasons = endpoints.Select(endpoint => $"{endpoint.Name} {endpoint.State}: {endpoint.Reason}");
        return DrException.Of(
            DrErrorKind.Unreachable, null, tried, $"no member is healthy: {string.Join("; ", reasons)}", remedy);
    }

    /// <error>Split brain of etcd: there are two clusters, and each can elect a primary.</error>
    public static DrException EtcdSplit(string tried, IEnumerable<string> second) => DrException.Refusal(
        DrErrorKind.Precondition,
        null,
        tried,
        $"there are two etcd clusters, and {string.Join(", ", second)} can elect a primary of their own",
        "Get-DrScenario shows what to stop.");

    /// <error>The etcd cluster has no member with this id, name or node.</error>
    public static DrException EtcdMemberUnknown(string member, IEnumerable<EtcdMember> members) => DrException.Of(
        DrErrorKind.NotFound,
        null,
        $"Looking for the etcd member {member}",
        "the cluster has no member with that id, name or node",
        $"It has: {string.Join(", ", members.Select(one => $"{QuorumRules.Show(one)} ({one.Id})"))}.");

    /// <error>More than one of the etcd members to remove is a healthy voter.</error>
    public static DrException EtcdVotersHealthy(IEnumerable<EtcdMember> members) => DrException.Refusal(
        DrErrorKind.Precondition,
        null,
        "Preparing to remove members of etcd",
        $"several of them are healthy voters: {string.Join(", ", members.Select(QuorumRules.Show))}",
        "Remove one healthy voter at a time, and run Test-EtcdEndpoint in between.");

    /// <error>The node is already a voter of the etcd cluster.</error>
    public static DrException EtcdMemberExists(string node, EtcdMember member) => DrException.Of(
        DrErrorKind.Precondition,
        node,
        "Adding an etcd member",
        $"it is already a voter (id {member.Id}{(member.IsStarted ? "" : ", never started")})",
        "If its data is lost, remove the member with Remove-EtcdMember first: a member that comes back with its old id "
        + "and without data endangers the cluster.");

    /// <error>etcd would lose its quorum without this member.</error>
    public static DrException EtcdRemovalCostsQuorum(EtcdMember member, string reason) => DrException.Of(
        DrErrorKind.Precondition,
        member.Node,
        $"Removing the etcd member {QuorumRules.Show(member)} ({member.Id})",
        reason,
        "Start the members that are not healthy, or remove them first. -Force does not help: without a quorum, etcd "
        + "accepts no further change, not even one that adds this member again.");

    /// <error>The etcd member was removed in the meantime.</error>
    public static DrException EtcdMemberGone(EtcdTarget target, string node) => DrException.Of(
        DrErrorKind.NotFound,
        target.Name,
        $"Looking for {node} among etcd's members",
        "it is no longer a member",
        "It was removed in the meantime. Check Get-EtcdMember.");

    /// <error>etcd refuses to change its members while a voter has no stable connection.</error>
    public static DrException EtcdMembersUnsettled(EtcdTarget target, string tried, Exception cause) => DrException.Of(
        DrErrorKind.Busy,
        target.Name,
        tried,
        "etcd reports an unhealthy cluster: not every voter has been connected for five seconds",
        "Find the disconnected voter with Test-EtcdEndpoint, and start it. If it is permanently lost, remove it first "
        + "(Remove-EtcdMember).",
        cause);

    /// <error>The etcd learner has not started or caught up, and stays a learner.</error>
    public static DrException EtcdLearnerBehind(EtcdTarget target, string tried, Exception cause) => DrException.Of(
        DrErrorKind.Timeout,
        target.Name,
        tried,
        "the learner has not started, or has not caught up with the leader; it stays a learner",
        "Check etcd's log on its node, and run Add-EtcdMember again: it continues with the promotion.",
        cause);

    /// <error>The client certificate for etcd has expired.</error>
    public static DrException EtcdClientCertificateExpired(
        EtcdTarget target, string file, DateTime expired) => DrException.Of(
        DrErrorKind.Authentication,
        target.Name,
        $"Logging in to etcd at {target.Endpoint}",
        $"the client certificate {file} expired on {expired:u}",
        "Issue a new one from the same CA, or name another one in etcd.certFile and etcd.keyFile.");

    /// <error>A certificate or key file for etcd cannot be read.</error>
    public static DrException EtcdCertificateUnreadable(
        EtcdTarget target, string file, Exception cause) => DrException.Of(
        DrErrorKind.Precondition,
        target.Name,
        $"Reading the certificate {file} for etcd at {target.Endpoint}",
        cause.Message,
        "Check etcd.caFile, etcd.certFile and etcd.keyFile in the topology file.",
        cause);

    /// <error>etcd's password was not sent, because the connection has no TLS.</error>
    public static DrException EtcdPasswordUnprotected(EtcdTarget target) => DrException.Of(
        DrErrorKind.Precondition,
        target.Name,
        $"Logging in to etcd at {target.Endpoint}",
        "the password would cross the network unencrypted; it was not sent",
        "Turn on TLS for etcd's clients, and name its CA in etcd.caFile of the topology file.");

    /// <error>The certificate of the etcd member is not trusted.</error>
    private static DrException EtcdServerCertificateUntrusted(
        EtcdTarget target, string refusal, Exception cause) => DrException.Of(
        DrErrorKind.Authentication,
        target.Name,
        $"Connecting to etcd at {target.Endpoint}",
        refusal,
        "Renew the member's certificate, or correct etcd.caFile in the topology file if it names another deployment's "
        + "CA. Otherwise, this address may belong to another server.",
        cause);

    /// <error>The TLS handshake with the etcd member failed.</error>
    private static DrException EtcdHandshakeFailed(EtcdTarget target, Exception cause) => DrException.Of(
        DrErrorKind.Authentication,
        target.Name,
        $"Connecting to etcd at {target.Endpoint}",
        $"the TLS handshake failed: {Innermost(cause)}",
        "Check that etcd.certFile and etcd.keyFile name a client certificate signed by the member's trusted CA, and "
        + "that the member uses TLS on this port.",
        cause);

    /// <error>etcd refused the user or the password.</error>
    private static DrException EtcdPasswordWrong(EtcdTarget target, Exception cause) => DrException.Of(
        DrErrorKind.Authentication,
        target.Name,
        $"Logging in to etcd at {target.Endpoint} as {target.Settings.User}",
        "etcd refused the user or the password",
        $"Check etcd.user, and the secret at {target.Settings.Password}.",
        cause);

    /// <error>etcd requires authentication, and the topology has no login.</error>
    private static DrException EtcdLoginMissing(EtcdTarget target, string tried, RpcException cause) => DrException.Of(
        DrErrorKind.Authentication,
        target.Name,
        tried,
        cause.Status.Detail,
        "This etcd requires authentication: set etcd.user and etcd.password, or use a client certificate whose CN is "
        + "an etcd user.",
        cause);

    /// <error>The etcd user lacks the permission for the request.</error>
    private static DrException EtcdPermissionDenied(
        EtcdTarget target, string tried, RpcException cause) => DrException.Of(
        DrErrorKind.Permission,
        target.Name,
        tried,
        cause.Status.Detail,
        target.ObservedKey is { } key
            ? $"The profile Observe needs an etcd user that may read the prefix {key[..key.LastIndexOf('/')]}/. "
              + "Operations that etcd reserves for its root role need the profile Operate."
            : "Snapshots, membership changes, and in some versions the status need etcd's root role: grant it to "
              + $"{target.Settings.User ?? "the certificate's user"}, or name another user in etcd.user.",
        cause);

    /// <error>The etcd member did not answer in time.</error>
    public static DrException EtcdMemberTimedOut(EtcdTarget target, string tried, Exception cause) => DrException.Of(
        DrErrorKind.Timeout,
        target.Name,
        $"{tried} at {target.Endpoint}",
        "the request timed out",
        "Check that the host is up, that the firewall permits the port, and that the member has a quorum.",
        cause);

    /// <error>The connection to the etcd member failed.</error>
    private static DrException EtcdMemberUnreachable(
        EtcdTarget target, string cameBack, Exception? cause = null) => DrException.Of(
        DrErrorKind.Unreachable,
        target.Name,
        $"Connecting to etcd at {target.Endpoint}",
        cameBack,
        "Check that the host is up, that etcd is running (systemctl status etcd), and that no firewall blocks the "
        + "port.",
        cause);

    /// <error>etcd answered a request with an error.</error>
    private static DrException EtcdRequestFailed(
        EtcdTarget target, string tried, RpcException cause) => DrException.Of(
        DrErrorKind.Remote,
        target.Name,
        tried,
        $"{cause.StatusCode}: {cause.Status.Detail}",
        "The message is etcd's own; its log (journalctl -u etcd) may have more details.",
        cause);

    private static bool Says(RpcException error, string text) =>
        error.Status.Detail.Contains(text, StringComparison.Ordinal);

    private static bool LacksLogin(RpcException error) =>
        Says(error, UserEmpty) || Says(error, InvalidToken) || Says(error, OldRevision);

    // With TLS 1.3 a member refuses the client certificate only after the client's side of the handshake is done: the
    // alert comes with the first read.
    private static Exception? RefusalInTls(Exception error)
    {
        for (Exception? cause = error; cause is not null; cause = Cause(cause))
        {
            if (cause is not RpcException && IsAlert(cause))
            {
                return cause;
            }
        }

        return null;
    }

    private static bool IsAlert(Exception error) =>
        error.GetType().Name.Contains("SslException", StringComparison.Ordinal)
        || error.Message.Contains("alert", StringComparison.OrdinalIgnoreCase);

    private static T? Beneath<T>(Exception error)
        where T : Exception
    {
        for (var cause = Cause(error); cause is not null; cause = Cause(cause))
        {
            if (cause is T found)
            {
                return found;
            }
        }

        return null;
    }

    public static string Innermost(Exception error)
    {
        var innermost = error;
        while (Cause(innermost) is { } cause)
        {
            innermost = cause;
        }

        return innermost is RpcException rpc ? rpc.Status.Detail : innermost.Message;
    }

    private static Exception? Cause(Exception error) =>
        error is RpcException { Status.DebugException: { } beneath } ? beneath : error.InnerException;
}
