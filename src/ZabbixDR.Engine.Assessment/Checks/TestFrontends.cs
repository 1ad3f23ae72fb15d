using System.Security.Cryptography;
using ZabbixDR.Engine.Zabbix;

namespace ZabbixDR.Engine.Checks;

/// <summary>
/// Tests Zabbix frontends by a login. A frontend without a database still shows its page with status 200.
/// </summary>
public static class TestFrontends
{
    /// <summary>The time limit of a request.</summary>
    public static readonly TimeSpan DefaultTimeLimit = TimeSpan.FromSeconds(10);

    /// <summary>The frontends of all sites.</summary>
    /// <exception cref="DrException"><c>FrontendsUnknown</c>.</exception>
    public static IReadOnlyList<Uri> Of(DrTopology topology)
    {
        ArgumentNullException.ThrowIfNull(topology);
        var frontends = topology.Sites.Select(site => site.Frontend).OfType<Uri>().ToList();
        return frontends.Count > 0 ? frontends : throw FrontendsUnknown(topology);
    }

    /// <summary>Tests all frontends at the same time.</summary>
    /// <param name="frontends">The URLs.</param>
    /// <param name="login">The login; null for the API token of the topology.</param>
    /// <param name="timeLimit">The time limit of each request.</param>
    /// <exception cref="DrException">
    /// <c>FrontendLoginMissing</c>, <c>FrontendWithoutTls</c>, and those of reading the secret.
    /// </exception>
    public static async Task<IReadOnlyList<ZabbixFrontend>> RunAsync(
        DeploymentSession deployment,
        IReadOnlyList<Uri> frontends,
        FrontendLogin? login,
        TimeSpan timeLimit,
        CancellationToken cancellation)
    {
        ArgumentNullException.ThrowIfNull(deployment);
        var used = LoginAt(deployment, frontends, login, cancellation);
        return await Task.WhenAll(
            frontends.Select(uri => TestAsync(deployment.Topology, uri, used, timeLimit, cancellation)))
            .ConfigureAwait(false);
    }

    /// <summary>The given login, or else the topology's API token. A frontend elsewhere must have TLS.</summary>
    internal static FrontendLogin LoginAt(
        DeploymentSession deployment, IEnumerable<Uri> frontends, FrontendLogin? login, CancellationToken cancellation)
    {
        if (frontends.FirstOrDefault(uri => !IsProtected(uri)) is { } open)
        {
            throw FrontendWithoutTls(open);
        }

        var token = deployment.Topology.Zabbix?.ApiToken ?? (login is null ? throw FrontendLoginMissing() : null);
        return login ?? new FrontendLogin(
            null, deployment.Secrets.Read(token!, "the API token of Zabbix", cancellation));
    }

    /// <summary>
    /// Tests one frontend. Without a login, it only asks for the version. Even then, the frontend reads its database
    /// first.
    /// </summary>
    internal static async Task<ZabbixFrontend> TestAsync(
        DrTopology topology, Uri uri, FrontendLogin? login, TimeSpan timeLimit, CancellationToken cancellation)
    {
        var clock = ElapsedTimer.StartNew();
        var authority = topology.Zabbix?.TlsCa;
        Version? version = null;
        string? reason = null;
        try
        {
            using var api = new ZabbixApi(uri, authority, timeLimit);
            version = await api.GetVersionAsync(cancellation).ConfigureAwait(false);
            if (login is not null)
            {
                await api.LogInAsync(login, version, cancellation).ConfigureAwait(false);
            }
        }
        catch (DrException failure)
        {
            reason = failure.Message;
        }
        catch (Exception error) when (error is IOException or UnauthorizedAccessException or CryptographicException)
        {
            reason = $"The CA file {authority} is not readable: {error.Message}";
        }

        return new ZabbixFrontend
        {
            Site = topology.ShownSite(topology.Sites.FirstOrDefault(site => site.Frontend == uri)?.Name),
            Uri = uri,
            Works = reason is null,
            Version = version?.ToString(),
            Reason = reason,
            Elapsed = clock.Elapsed,
        };
    }

    internal static bool IsProtected(Uri frontend) =>
        frontend is { IsAbsoluteUri: true, Scheme: "https" } || ZabbixApi.IsLocalHttp(frontend);

    /// <error>The topology names no Zabbix frontend, and -Uri is missing.</error>
    private static DrException FrontendsUnknown(DrTopology topology) => DrException.Of(
        DrErrorKind.Precondition,
        null,
        "Looking for the frontends",
        $"{topology.Path} names none",
        $"Set {LayoutAdvice.Of(topology).FrontendKey} in the topology file, or specify -Uri.");

    /// <error>There is neither a credential nor an API token for the frontend.</error>
    private static DrException FrontendLoginMissing() => DrException.Of(
        DrErrorKind.Precondition,
        null,
        "Preparing the login at the frontend",
        "there is neither a credential nor an API token",
        "Specify -Credential, or set zabbix.apiToken in the topology file.");

    /// <error>The frontend's URL is neither https nor a loopback address, so the login was not sent.</error>
    private static DrException FrontendWithoutTls(Uri frontend) => DrException.Of(
        DrErrorKind.Precondition,
        null,
        $"Preparing the login at {frontend}",
        "the URL is not https, so the password would cross the network unencrypted; nothing was sent",
        "Set up TLS on the frontend, and use its https address. HTTP is accepted only to this machine's loopback "
            + "address, as in http://localhost/zabbix: on the frontend's own host, or through an SSH tunnel.");
}
