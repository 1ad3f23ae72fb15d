namespace ZabbixDR.Engine.Zabbix;

/// <summary>The installed Zabbix server of a node against the schema that it would open.</summary>
/// <param name="Release">The server's release, such as 7.0.22.</param>
/// <param name="Schema">The version of the schema.</param>
internal sealed record SchemaFit(string Release, Version Schema)
{
    // It needs no privilege, so the profile Observe can run it too.
    private const string Script =
        """
        program=$(systemctl show -p ExecStart -- "$1" | sed -n 's|^[^/]*\(/[^ ]*/zabbix_server[_a-z]*\) ;.*|\1|p')
        [ -n "${program:=$2}" ] || { echo "$1 does not start zabbix_server itself" >&2; exit 1; }
        "$program" -V
        """;

    public Version Program => Version.Parse(string.Join('.', Release.Split('.')[..2]));

    /// <summary>The patches between two releases have an odd minor version, as has a prerelease.</summary>
    public bool IsHalfway => Schema.Minor % 2 == 1 && !Release.Any(char.IsLetter);

    public bool Fits => Program == Schema || (Schema.Minor % 2 == 1 && !IsHalfway);

    public string Finding => IsHalfway
        ? $"an upgrade of Zabbix's database has stopped halfway, at {Schema}, and the server has version {Release}"
        : $"the Zabbix server would next start with version {Release}, but the database has {Schema}";

    /// <summary>Reads the output of zabbix_server -V; null if it has no release.</summary>
    public static SchemaFit? Of(string printed, Version schema) =>
        Regex.Match(printed, @"\(Zabbix\) ([0-9]{1,3}\.[0-9]{1,3}\.\w+)") is { Success: true } found
            ? new(found.Groups[1].Value, new(schema.Major, schema.Minor))
            : null;

    /// <exception cref="DrException">Those of <see cref="INode"/>.</exception>
    public static async Task<SchemaFit?> ReadAsync(INode node, string unit, Version schema, CancellationToken stop) =>
        Of((await node.RunAsync(VersionCommand(unit), stop).ConfigureAwait(false)).Output, schema);

    /// <summary>Runs the unit's own program with -V: another one may come first in the PATH.</summary>
    public static ObservingCommand VersionCommand(string unit, string otherwise = "") =>
        new("sh", "-c", Script, "zabbixdr", unit, otherwise)
        {
            Title = "a script that asks the Zabbix server for its version",
        };

    /// <summary>Whether a logged start was of this program and schema, and not from before a rollback.</summary>
    public bool IsOf(ZabbixStartLog start) => (start.Release ?? Release) == Release && start switch
    {
        { FailedPatch: { } patch } => ZabbixVersion.Of(patch) == Schema || patch % 10_000 == 0,
        { State: ZabbixStartState.UpgradeRefused or ZabbixStartState.SchemaNewer } => !Fits,
        _ => true,
    };

    public string RemedyOn(string? node, bool hasHa)
    {
        var start = hasHa ? $"start Zabbix on {node} alone, without HANodeName for that one start" : "start Zabbix";
        var choice = (IsHalfway, Program > Schema) switch
        {
            (true, true) => $"Correct the error in Zabbix's log, and then {start}: that continues the upgrade. "
                + "Or roll back to the backup from before it",
            (true, false) => $"Install the new version on {node} again: its start continues the upgrade. "
                + "Or roll back to the backup from before it",
            (_, true) => $"Install Zabbix {Schema} on {node}. Or upgrade the database on purpose: take a backup, "
                + $"and then {start}. Only a recovery undoes that",
            _ => $"Install Zabbix {Schema} on {node}. Or recover the database to before its upgrade",
        };
        return $"{choice}: see zabbix-upgrade.md.";
    }
}
