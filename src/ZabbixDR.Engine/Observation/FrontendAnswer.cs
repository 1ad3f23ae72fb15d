namespace ZabbixDR.Engine.Observation;

/// <summary>What a node's own web server answered when it was asked for Zabbix's login page.</summary>
/// <param name="Unit">The web server.</param>
/// <param name="State">answered, late, refused, stopped (but enabled), disabled, unconfigured or unknown.</param>
/// <param name="Url">The page; null if none was asked for.</param>
/// <param name="Status">The HTTP status.</param>
/// <param name="Location">The target of a redirect.</param>
/// <param name="Text">The page, or why there is none.</param>
internal sealed record FrontendAnswer(
    string Unit, string State, string? Url = null, int Status = 0, string Location = "", string Text = "")
{
    private const string Start =
        """
        if command -v python3 >/dev/null; then exec python3 -I -c "$@"; fi
        [ ! -d /usr/share/zabbix ] || echo '{"Unit": "python3", "State": "unknown", "Text": "it is not installed"}'
        """;

    // The configuration of the last two is not read. If they run, the result is unknown.
    private static readonly string[] s_servers =
    [
        "nginx:/etc/nginx:nginx.conf", "apache2:/etc/apache2:apache2.conf", "httpd:/etc/httpd:conf/httpd.conf",
        "lighttpd:/etc/lighttpd:", "caddy:/etc/caddy:",
    ];

    private static readonly string s_script = NodeScript.Read("ask-frontend.py");

    public bool LacksSettings => State == "unconfigured" || Location == "setup.php";

    /// <summary>Asks a node. There is no answer if it has no frontend.</summary>
    /// <exception cref="DrException">Those of <see cref="INode"/>.</exception>
    public static async Task<FrontendAnswer[]> ReadAsync(DrTopology topology, INode node, CancellationToken stop)
    {
        // Most nodes have no web server, and Python takes long to start.
        var folders = s_servers.SelectMany(server => new[] { "-o", "-d", server.Split(':')[1] });
        var look = new ObservingCommand("test", ["-d", "/usr/share/zabbix", .. folders]) { AcceptedExitCodes = [0, 1] };
        if ((await node.RunAsync(look, stop).ConfigureAwait(false)).ExitCode != 0)
        {
            return [];
        }

        var command = new ObservingCommand("sh", ["-c", Start, "zabbixdr", s_script, .. s_servers])
        {
            User = topology.Postgres?.MonitorUser is null ? "root" : null,
            Title = "a script that asks for the frontend's login page",
        };
        var printed = await node.RunAsync(command, stop).ConfigureAwait(false);
        return [.. printed.Lines.Select(line => JsonSerializer.Deserialize<FrontendAnswer>(line)!)];
    }
}
