namespace ZabbixDR.Engine.Setup;

/// <summary>What the files of a running PostgreSQL server tell without a login.</summary>
internal sealed record ServerSettings(string Programs, string ConfigFile, string HbaFile, string ArchiveCommand)
{
    private static readonly string s_script = NodeScript.Read("server-settings.sh");

    /// <exception cref="DrException">Those of <see cref="INode"/>.</exception>
    public static async Task<ServerSettings> ReadAsync(INode node, string user, string data, CancellationToken stop)
    {
        string[] names = ["config_file", "hba_file", "archive_command"];
        var command = new ObservingCommand("sh", ["-c", s_script, "zabbixdr", data, .. names])
        {
            User = user,
            Title = "a script that reads PostgreSQL's settings",
        };
        var lines = SafeText.Of((await node.RunAsync(command, stop).ConfigureAwait(false)).Output).Split('\n');
        return new(Line(0), Line(1), Line(2), Line(3));

        string Line(int index) => lines.ElementAtOrDefault(index) ?? "";
    }

    /// <exception cref="DrException">Those of <see cref="INode"/>.</exception>
    public static async Task<bool> IsStandbyAsync(INode node, PostgresSettings server, CancellationToken stop) =>
        await NodeFiles.StatAsync(node, $"{server.DataDirectory}/standby.signal", stop, server.User)
            .ConfigureAwait(false) is not null;
}
