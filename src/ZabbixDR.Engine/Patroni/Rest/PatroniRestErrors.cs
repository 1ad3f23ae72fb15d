using ZabbixDR.Engine.Patroni.Config;

namespace ZabbixDR.Engine.Patroni.Rest;

/// <summary>The errors of requests to Patroni's REST API on one node.</summary>
/// <param name="settings">The topology's Patroni section.</param>
internal sealed class PatroniRestErrors(INode node, PatroniSettings settings)
{
    private string Where(string tried)
    {
        var route = settings.RestVia == AccessRoute.Ssh ? "through SSH" : "directly";
        var tls = settings.RestCaFile is null ? "" : ", TLS";
        return $"{tried} at {PatroniDialer.Addresses(node)[0]} port {settings.RestPort} ({route}{tls})";
    }

    /// <error>The topology's login does not match that of Patroni's REST API.</error>
    public DrException PatroniLoginRefused(PatroniOnNode configuration, string setting, string keys) =>
        DrException.Refusal(
            DrErrorKind.Authentication,
            node.Name,
            "Checking the login to Patroni's REST API",
            $"the topology does not match {setting} in {configuration.Path}",
            $"Set {keys} under patroni.rest in the topology file.");

    /// <error>Patroni's password was not sent, because the connection has neither TLS nor SSH.</error>
    public DrException PatroniPasswordUnprotected() => DrException.Of(
        DrErrorKind.Precondition,
        node.Name,
        "Logging in to Patroni's REST API",
        "the password would cross the network unencrypted; it was not sent",
        "Set patroni.rest.via to ssh in the topology file, or set patroni.rest.caFile if Patroni uses TLS.");

    /// <error>The connection to Patroni's REST API failed.</error>
    public DrException PatroniUnreachable(string tried, string cameBack, Exception cause) => DrException.Of(
        DrErrorKind.Unreachable,
        node.Name,
        Where(tried),
        cameBack,
        "Check that Patroni runs on that node (systemctl status patroni), and that patroni.rest in the topology file "
        + "is correct: port, via, and caFile if Patroni uses TLS.",
        cause);

    /// <error>Patroni's REST API did not answer in time.</error>
    public DrException PatroniTimedOut(string tried, TimeSpan limit, Exception cause) => DrException.Of(
        DrErrorKind.Timeout,
        node.Name,
        Where(tried),
        $"there was no answer within {limit.TotalSeconds:0.#} s",
        "Patroni hangs, or waits for the DCS or for PostgreSQL: check its log on that node.",
        cause);

    /// <error>The certificate of Patroni's REST API is not trusted.</error>
    public DrException PatroniCertificateRefused(string tried, CertificateRefusal refusal, Exception cause) =>
        DrException.Of(
            DrErrorKind.Authentication, node.Name, Where(tried), refusal.Reason, Remedy(refusal.Fault), cause);

    private string Remedy(CertificateFault fault)
    {
        var accept = "To accept the new certificate, run openssl x509 -in FILE on that node, where FILE is "
            + $"restapi.certfile. Add the output to {settings.RestCaFile} on the management host.";
        return (settings.RestPinned, fault) switch
        {
            (true, CertificateFault.Expired) => $"{RemedyFor(fault)} {accept}",
            (true, CertificateFault.OtherName or CertificateFault.Untrusted) =>
                $"It is not a pinned certificate either. Check whether it was renewed. {accept}",
            _ => RemedyFor(fault),
        };
    }

    /// <summary>What to do about a certificate of the REST API.</summary>
    internal static string RemedyFor(CertificateFault fault) => fault switch
    {
        CertificateFault.Expired => "Renew the certificate in restapi.certfile on that node, then reload Patroni.",
        CertificateFault.NotYetValid => "Correct the clock of this machine, or of the one that issued the certificate.",
        CertificateFault.CaExpired =>
            "Renew the CA's certificate: in patroni.rest.caFile, and in restapi.certfile if that file has it too.",
        CertificateFault.OtherName =>
            "Give Patroni on that node a certificate (restapi.certfile) for the node's address in the topology. Or add "
            + "its present certificate to patroni.rest.caFile, and set patroni.rest.pinned to true.",
        _ => "Set patroni.rest.caFile to the right CA. Or give Patroni on that node a certificate (restapi.certfile) "
            + "from this CA for the node's address in the topology.",
    };

    /// <error>Patroni answered a query with an error, or not at all.</error>
    // Without the DCS, Patroni 3.0 and 4.0 close /cluster without an answer: the handler fails before it writes
    // anything.
    public DrException PatroniRefused(string tried, string cameBack, Exception? cause) => DrException.Of(
        DrErrorKind.Remote,
        node.Name,
        Where(tried),
        cameBack,
        "502, 503 and a missing answer mean that Patroni cannot read the DCS: check Test-EtcdEndpoint, and Patroni's "
        + $"log on that node.{TlsHint}",
        cause);

    /// <error>Patroni closed the connection. It is unknown whether the change was made.</error>
    public DrException PatroniAnswerLost(PatroniCall call, Exception cause) => DrException.Of(
        DrErrorKind.Remote,
        node.Name,
        Where(call.Tried),
        "Patroni closed the connection without an answer, so it is not known whether the change was made",
        "Patroni does this when it cannot read the DCS: check Test-EtcdEndpoint. Get-PatroniCluster shows the current "
        + $"state.{TlsHint}",
        cause);

    private string TlsHint => settings switch
    {
        { RestCaFile: null } =>
            " If Patroni uses TLS, set patroni.rest.caFile in the topology file.",
        { RestCertFile: null } =>
            " If Patroni requires a client certificate (restapi.verify_client), set patroni.rest.certFile in the "
            + "topology file.",
        _ => "",
    };

    /// <error>The answer at Patroni's port is not a valid Patroni response.</error>
    public DrException PatroniUnreadable(string tried, Exception? cause) => DrException.Of(
        DrErrorKind.InvalidData,
        node.Name,
        Where(tried),
        $"the answer is not a valid Patroni response{(cause is null ? "" : $" ({cause.Message})")}",
        "Check whether a program other than Patroni listens on that port.",
        cause);
}
