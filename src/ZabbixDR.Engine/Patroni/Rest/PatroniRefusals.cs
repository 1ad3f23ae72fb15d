using System.Runtime.CompilerServices;

namespace ZabbixDR.Engine.Patroni.Rest;

/// <summary>
/// The meaning of Patroni's refusals of a change, and what to do about them. Covers every status and text of
/// patroni/api.py, and of restart and reinitialize in patroni/ha.py, in 3.0.2, 4.0.7, 4.1 and 5.0.
/// </summary>
internal static class PatroniRefusals
{
    /// <summary>The error for an answer that refuses the call.</summary>
    public static DrException From(INode node, PatroniCall call, PatroniAnswer answer) => answer.Status switch
    {
        400 => PatroniCallInvalid(node, call, answer),
        401 => PatroniLoginRefused(node, call, answer),
        403 => PatroniForbidden(node, call, answer),
        409 => PatroniConfigurationContended(node, call),
        412 => SwitchoverImpossible(node, call, answer),
        502 => PatroniWithoutDcs(node, call, answer),
        503 => Unavailable(node, call, answer),
        _ => PatroniCallFailed(node, call, answer),
    };

    /// <summary>Whether Patroni has refused the password, the client certificate or the address.</summary>
    public static bool IsOfLogin(DrException failure) =>
        failure.Id is nameof(PatroniLoginRefused) or nameof(PatroniForbidden);

    private static DrException Unavailable(INode node, PatroniCall call, PatroniAnswer answer) => answer.Text switch
    {
        _ when call.Path == "config" => PatroniConfigurationGone(node, call),
        "I am the leader, can not reinitialize" => LeaderNotRebuilt(node, call, answer),
        "Cluster has no leader, can not reinitialize" => PatroniWithoutLeader(node, call, answer),
        "postgres is still starting" => PostgresStillStarting(node, call, answer),
        var text when text.StartsWith("Switchover status unknown", StringComparison.Ordinal) =>
            SwitchoverUnknown(node, call, answer),
        "Switchover failed" => SwitchoverFailed(node, call, answer),
        var text when text.EndsWith(" already in progress", StringComparison.Ordinal) =>
            PatroniBusy(node, call, answer),
        var text when text.StartsWith("failed to write", StringComparison.Ordinal) =>
            PatroniWithoutDcs(node, call, answer),
        _ => PatroniCallFailed(node, call, answer),
    };

    /// <error>Patroni rejected a request as invalid.</error>
    private static DrException PatroniCallInvalid(INode node, PatroniCall call, PatroniAnswer answer) => Refused(
        DrErrorKind.Remote, node, call, answer,
        "Patroni rejected the request as invalid: its log on that node says why.").After(ChangeReport.Nothing);

    /// <error>The topology's login does not match that of Patroni's REST API.</error>
    private static DrException PatroniLoginRefused(INode node, PatroniCall call, PatroniAnswer answer) => Refused(
        DrErrorKind.Authentication, node, call, answer,
        "Set patroni.rest.user and patroni.rest.password in the topology file to the values of restapi.authentication "
        + "in patroni.yml.").After(ChangeReport.Nothing);

    /// <error>Patroni requires a client certificate, or its allowlist lacks the caller's address.</error>
    private static DrException PatroniForbidden(INode node, PatroniCall call, PatroniAnswer answer) => Refused(
        DrErrorKind.Permission, node, call, answer,
        answer.Text.Contains("certificate", StringComparison.Ordinal)
            ? "restapi.verify_client on that node requires a client certificate. Set patroni.rest.certFile and keyFile "
            + "in the topology file to a certificate signed by the CA in restapi.cafile."
            : "restapi.allowlist on that node does not include the address that the request comes from. Add it, or set "
            + "patroni.rest.via to ssh in the topology file.").After(ChangeReport.Nothing);

    /// <error>Another client changed Patroni's configuration at the same time.</error>
    private static DrException PatroniConfigurationContended(INode node, PatroniCall call) => DrException.Refusal(
        DrErrorKind.Busy,
        node.Name,
        call.Tried,
        "another client changed it at the same time (409)",
        "Check the configuration, and run the command again.");

    /// <error>Patroni refused the switchover, because a precondition is not met.</error>
    private static DrException SwitchoverImpossible(INode node, PatroniCall call, PatroniAnswer answer)
    {
        var remedy = answer.Text switch
        {
            "leader name does not match" => "Another member is the leader now: check Get-PatroniCluster.",
            "candidate name does not match with sync_standby" =>
                "In synchronous mode only a synchronous standby may take over. Wait until Get-PatroniCluster shows the "
                + "candidate as one.",
            "candidate does not exists" => "The cluster has no member with that name: check Get-PatroniCluster.",
            var text when text.EndsWith("can not find sync_standby", StringComparison.Ordinal) =>
                "Wait until Get-PatroniCluster shows a synchronous standby.",
            var text when text.EndsWith("does not have members except leader", StringComparison.Ordinal) =>
                "Start a replica first.",
            _ => "Wait until the candidate's Patroni answers and the candidate is less than maximum_lag_on_failover "
                + "behind. Check also that it does not have the tag nofailover.",
        };
        return Refused(DrErrorKind.Precondition, node, call, answer, remedy).After(ChangeReport.Nothing);
    }

    /// <error>The DCS has no configuration of the Patroni cluster.</error>
    private static DrException PatroniConfigurationGone(INode node, PatroniCall call) => DrException.Of(
        DrErrorKind.NotFound,
        node.Name,
        call.Tried,
        "the DCS has no configuration of this cluster (503)",
        "The keys were deleted, or the cluster is not initialized yet. Wait until there is a leader: it writes the "
        + "configuration again from its own copy.");

    /// <error>Patroni refused to reinitialize the member, which is the leader now.</error>
    private static DrException LeaderNotRebuilt(INode node, PatroniCall call, PatroniAnswer answer) => Refused(
        DrErrorKind.Precondition, node, call, answer,
        "This member is now the leader, so it cannot be reinitialized.").After(ChangeReport.Nothing);

    /// <error>Patroni refused to reinitialize the member, because there is no leader.</error>
    private static DrException PatroniWithoutLeader(INode node, PatroniCall call, PatroniAnswer answer) => Refused(
        DrErrorKind.Busy, node, call, answer,
        "A replica is copied from the leader: wait until Get-PatroniCluster shows one.").After(ChangeReport.Nothing);

    /// <error>PostgreSQL was stopped for its restart, and is still starting.</error>
    private static DrException PostgresStillStarting(INode node, PatroniCall call, PatroniAnswer answer) => Refused(
        DrErrorKind.Timeout, node, call, answer,
        "PostgreSQL was stopped and is in crash recovery now. Wait until Get-PatroniCluster shows it running; its log "
        + "shows the progress.");

    /// <error>Patroni stopped waiting for the switchover, which may still happen.</error>
    private static DrException SwitchoverUnknown(INode node, PatroniCall call, PatroniAnswer answer) => Refused(
        DrErrorKind.Timeout, node, call, answer,
        "Patroni stopped waiting before the switchover was done, and it may still happen. Watch Get-PatroniCluster "
        + "until the leader has changed, or until the old leader runs again.");

    /// <error>The candidate did not take over. The old leader becomes the leader again.</error>
    private static DrException SwitchoverFailed(INode node, PatroniCall call, PatroniAnswer answer) => Refused(
        DrErrorKind.Remote, node, call, answer,
        "The old leader becomes the leader again: wait until Get-PatroniCluster shows it running. Patroni's log on "
        + "both nodes says why the candidate did not take over.");

    /// <error>Patroni is busy with another operation on the member.</error>
    private static DrException PatroniBusy(INode node, PatroniCall call, PatroniAnswer answer) => Refused(
        DrErrorKind.Busy, node, call, answer,
        "Wait until that operation has finished: Get-PatroniCluster shows the member's state.")
        .After(ChangeReport.Nothing);

    /// <error>Patroni cannot use the DCS.</error>
    private static DrException PatroniWithoutDcs(INode node, PatroniCall call, PatroniAnswer answer) => Refused(
        DrErrorKind.Unreachable, node, call, answer,
        "Patroni cannot use the DCS. Wait until Test-EtcdEndpoint shows that etcd is healthy, and try again.");

    /// <error>Patroni answered a request with an error.</error>
    private static DrException PatroniCallFailed(INode node, PatroniCall call, PatroniAnswer answer) => Refused(
        DrErrorKind.Remote, node, call, answer, "Patroni's log on that node has more details.");

    private static DrException Refused(
        DrErrorKind kind,
        INode node,
        PatroniCall call,
        PatroniAnswer answer,
        string remedy,
        [CallerMemberName] string id = "") =>
        DrException.Of(
            kind, node.Name, call.Tried, $"Patroni answered {answer.Status}, {answer.Text}", remedy, null, id);
}
