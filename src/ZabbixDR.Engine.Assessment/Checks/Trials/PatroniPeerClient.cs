using ZabbixDR.Engine.Nodes.Secrets;

namespace ZabbixDR.Engine.Checks.Trials;

/// <summary>The client with which Patroni asks the other members (patroni/request.py).</summary>
internal static class PatroniPeerClient
{
    private static readonly Version s_ctlOnlySince = new(3, 1);

    /// <summary>A request with the certificates and the login that this version of Patroni uses.</summary>
    /// <param name="setting">Reads a scalar of Patroni's configuration.</param>
    /// <param name="version">Patroni's version; null counts as the newest.</param>
    /// <param name="url">The other member's REST API.</param>
    public static ServiceConnection Of(Func<string[], string?> setting, Version? version, string url)
    {
        // Before 3.1, the certificate of restapi stands in for that of ctl, and ctl has no login.
        var isOld = version is not null && version < s_ctlOnlySince;
        var certificate = OfCtl("certfile");

        // Patroni verifies the other member only if it presents a certificate itself, and never the host name.
        return new ServiceConnection(ConnectionKind.Patroni, url)
        {
            Verifies = certificate is not null,
            IgnoresHostName = true,
            CaFile = setting(["ctl", "cacert"]) ?? setting(["restapi", "cafile"]),
            CertFile = certificate,
            KeyFile = OfCtl("keyfile"),
            KeyPassword = OfCtl("keyfile_password") is { } password ? new Secret(password) : null,
            Login = (isOld ? null : LoginOf("ctl")) ?? LoginOf("restapi"),
        };

        string? OfCtl(string key) => setting(["ctl", key]) ?? (isOld ? setting(["restapi", key]) : null);

        // Variables such as PATRONI_CTL_USERNAME come first.
        Secret? LoginOf(string section)
        {
            string? Part(string key) => setting([section, key]) ?? setting([section, "authentication", key]);
            var login = Part("username") is { } user ? $"{user}:{Part("password")}" : setting([section, "auth"]);
            return login is null ? null : new Secret(login);
        }
    }
}
