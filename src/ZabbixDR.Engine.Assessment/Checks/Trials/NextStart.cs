using System.Text.RegularExpressions;
using ZabbixDR.Engine.Cluster;
using ZabbixDR.Engine.Files;
using ZabbixDR.Engine.Nodes.Files;
using ZabbixDR.Engine.Nodes.Secrets;
using ZabbixDR.Engine.Nodes.Units;
using ZabbixDR.Engine.Observation.Diagnosis;

namespace ZabbixDR.Engine.Checks.Trials;

/// <summary>The result of validating what a service reads at its next start.</summary>
/// <param name="Faults">What would stop it. No text quotes a value that may be a password.</param>
internal sealed partial record NextStart(IReadOnlyList<string> Faults)
{
    // The readers fail with these where the service itself would.
    private static readonly string[] s_invalid =
    [
        "PatroniFileUnreadable", "PatroniFileNotFound", "EtcdConfigFileUnreadable", "NodeFileMissing",
        "NodeFileForbidden", "ConfigurationMissing",
    ];

    // These have options of their own. help reads and checks a command's options, and touches no repository.
    private static readonly string[] s_pgBackRestCommands = ["archive-push", "backup"];

    /// <summary>Why the configuration could not be validated by the program; null if it was.</summary>
    public string? Unvalidated { get; init; }

    /// <summary>An error that the service would log, and with which it can still work.</summary>
    public string? Warning { get; init; }

    /// <summary>Turns a reader's failure that the service would have too into a fault.</summary>
    public static async Task<NextStart> CatchAsync(Task<NextStart> validation)
    {
        try
        {
            return await validation.ConfigureAwait(false);
        }
        catch (DrException failure) when (s_invalid.Contains(failure.Id))
        {
            return new([failure.Finding]);
        }
    }

    public static async Task<NextStart> OfPatroniAsync(DeploymentSession deployment, INode node, CancellationToken stop)
    {
        var own = await PatroniLogins.ReadAsync(deployment.Topology, node, stop).ConfigureAwait(false);
        List<string> faults = [.. ConfigurationRules.OfPatroni(deployment.Topology.Patroni!, own)];
        if (own.File.DataDirectory is not ['/', ..] data)
        {
            return new(faults);
        }

        var fault = await FindDataDirectoryFaultAsync(node, data, own.User, stop).ConfigureAwait(false);
        return new(fault is null ? faults : [.. faults, $"data_dir is {data}, which {fault}"]);
    }

    public static async Task<NextStart> OfDataDirectoryAsync(
        DeploymentSession deployment, INode node, CancellationToken stop)
    {
        var paths = await deployment.SettingsOf(node, stop).PathsAsync().ConfigureAwait(false);
        var (data, user) = (paths.PostgresDataDirectory!, deployment.Topology.Postgres!.User);
        var fault = await FindDataDirectoryFaultAsync(node, data, user, stop).ConfigureAwait(false);
        return new(fault is null ? [] : [$"{data} {fault}"]);
    }

    /// <summary>Why PostgreSQL would refuse a data directory (checkDataDir); null if it would not.</summary>
    internal static string? DataDirectoryFault(NodeFile folder, string user)
    {
        const UnixFileMode Refused = UnixFileMode.GroupWrite
            | UnixFileMode.OtherRead | UnixFileMode.OtherWrite | UnixFileMode.OtherExecute;
        if ((folder.Mode & Refused) != 0)
        {
            return $"has the mode 0{Convert.ToString((int)folder.Mode, 8)}: PostgreSQL starts only with 0700 or 0750";
        }

        // A unit may name its user by number, and one that runs as root changes the user in its own way.
        var isComparable = user != "root" && !user.All(char.IsAsciiDigit);
        return isComparable && folder.Owner != user ? $"belongs to {folder.Owner}, and not to {user}" : null;
    }

    public static async Task<NextStart> OfPostgresAsync(
        DeploymentSession deployment, INode node, CancellationToken stop)
    {
        string[] queries =
        [
            "SELECT '', '' FROM pg_file_settings WHERE seqno < 0",
            EmbeddedText.Read("configuration-errors.sql", typeof(NextStart)),
        ];
        var rows = await deployment.Postgres.GetPairsAsync(node, queries, stop).ConfigureAwait(false);
        return new([.. rows.Select(row => $"{row.Name}: {row.Value}".TrimStart(':', ' '))]);
    }

    public static async Task<NextStart> OfEtcdAsync(DeploymentSession deployment, INode node, CancellationToken stop)
    {
        var own = await deployment.SettingsOf(node, stop).EtcdAsync().ConfigureAwait(false);
        List<string> faults = [.. ConfigurationRules.OfEtcd(own)];
        if (ProgramReading.OfEtcd(own.Unit) is not { } program)
        {
            // In a container, the paths are not those of the node.
            return new(faults);
        }

        // A member without its WAL files takes itself for a new one, and the cluster refuses it.
        var wal = own.PathOf("wal-dir") ?? $"{own.DataDirectory}/member/wal";
        if (own.DataDirectory is not null && !wal.AsSpan().ContainsAny('$', '`', '%'))
        {
            var names = await NodeFiles.NamesAsync(node, wal, stop, own.Unit.User).ConfigureAwait(false);
            if (!names.Any(name => name.EndsWith(".wal", StringComparison.Ordinal)))
            {
                faults.Add($"its data directory is wrong or damaged: {wal} has no WAL file");
            }
        }

        if (own.Unit.Command is [var first, _, ..] && first == program)
        {
            // etcd parses all flags before it prints its version.
            var answer = await RunAsync(node, own.Unit, [program, "--version", .. own.Unit.Command.Skip(1)], stop)
                .ConfigureAwait(false);
            faults.AddRange(answer.ExitCode is 1 or 2 ? answer.Error.Split('\n').Take(1) : []);
        }

        return new(faults);
    }

    public static async Task<NextStart> OfPoolerAsync(DeploymentSession deployment, INode node, CancellationToken stop)
    {
        var pooler = deployment.Topology.Pooler!;
        var (file, unit, _) = await deployment.SettingsOf(node, stop).PoolerAsync().ConfigureAwait(false);
        string[] arguments =
        [
            "-c", NodeScript.Read("check-pgbouncer.sh", typeof(NextStart)), "zabbixdr",
            ProgramReading.Of(unit, "pgbouncer") ?? "",
            pooler.ConfigFile, file["auth_file"] is ['/', ..] users ? users : "", .. PoolerRules.Names(file),
        ];
        var command = new ObservingCommand("sh", arguments)
        {
            User = unit.User,
            Title = "a script that checks PgBouncer's files",
        };
        var answer = await node.RunAsync(command, stop).ConfigureAwait(false);
        return OfPooler(pooler, file, answer.Lines);
    }

    /// <summary>Adds the lines of check-pgbouncer.sh. An auth_user gets the passwords from the server.</summary>
    internal static NextStart OfPooler(PoolerSettings pooler, PgBouncerFile file, IReadOnlyList<string> printed)
    {
        var unread = printed[0] == "-" ? null : printed[0];
        var isOptional = file["auth_user"] is not null || file["auth_type"] is "any" or "pam" or "ldap"
            || file.Lines.Any(line => PgBouncerFile.Parameters(line.Value).ContainsKey("auth_user"));
        var faults = printed.Skip(unread is null || isOptional ? 1 : 0);
        return new([.. PoolerRules.Faults(pooler, file), .. faults]) { Warning = isOptional ? unread : null };
    }

    public static async Task<NextStart> OfPgBackRestAsync(
        DeploymentSession deployment, INode node, CancellationToken stop)
    {
        var settings = deployment.Topology.PgBackRest!;
        string[] config = settings.ConfigFile is { } file ? [$"--config={file}"] : [];
        var answers = await Task.WhenAll(s_pgBackRestCommands.Select(name => node.RunAsync(
            new ObservingCommand("pgbackrest", [.. config, $"--stanza={settings.Stanza}", "help", name])
            {
                User = deployment.PgBackRest.UserOn(node.Definition),
                AcceptedExitCodes = [.. Enumerable.Range(0, 126)],
            },
            stop))).ConfigureAwait(false);
        var faults = answers.Where(answer => answer.ExitCode != 0).Select(PgBackRestFault).Distinct().ToList();
        return new(faults.Count > 0 ? faults : await StopFilesAsync(deployment, node, stop).ConfigureAwait(false));
    }

    public static async Task<NextStart> OfZabbixAsync(DeploymentSession deployment, INode node, CancellationToken stop)
    {
        var zabbix = await deployment.SettingsOf(node, stop).ZabbixAsync().ConfigureAwait(false);
        if (ProgramReading.Of(zabbix.Unit, "zabbix_server") is not { } program)
        {
            return new([]) { Unvalidated = "its unit starts it through another program" };
        }

        var answer = await RunAsync(node, zabbix.Unit, [program, "-c", zabbix.Path, "-T"], stop).ConfigureAwait(false);
        if (!answer.Output.Contains("Validating", StringComparison.Ordinal))
        {
            // Zabbix 6.0 has no -T. It validates its files before it finds that it knows no such runtime command.
            answer = await RunAsync(node, zabbix.Unit, [program, "-c", zabbix.Path, "-R", "validate"], stop)
                .ConfigureAwait(false);
        }

        return OfZabbixTest(answer);
    }

    /// <summary>Reads the answer of zabbix_server to -T, or to an unknown runtime command.</summary>
    internal static NextStart OfZabbixTest(CommandResult answer)
    {
        var lines = answer.Error.Split('\n', StringSplitOptions.RemoveEmptyEntries).DefaultIfEmpty("it is refused");
        var isValid = answer.ExitCode == 0 || AfterValidation().IsMatch(answer.Error);
        return new(isValid ? [] : [.. lines.Select(line => ZabbixNoise().Replace(line, ""))]);
    }

    /// <summary>pgBackRest's error, without the line that it quotes.</summary>
    internal static string PgBackRestFault(CommandResult answer)
    {
        var lines = $"{answer.Error}\n{answer.Output}".Split('\n', StringSplitOptions.RemoveEmptyEntries);
        var line = Array.Find(lines, one => one.Contains("ERROR", StringComparison.Ordinal));
        return PgBackRestNoise().Replace(line ?? $"pgBackRest exited with code {answer.ExitCode}", "");
    }

    private static async Task<string?> FindDataDirectoryFaultAsync(
        INode node, string data, string user, CancellationToken stop)
    {
        var found = await Task.WhenAll(
            NodeFiles.StatAsync(node, $"{data}/PG_VERSION", stop, user),
            NodeFiles.StatAsync(node, $"{data}/.", stop, user)).ConfigureAwait(false);
        return found is [not null, { } folder] ? DataDirectoryFault(folder, user) : "has no database";
    }

    // On a standby, nothing else shows such a file before it has to archive.
    private static async Task<List<string>> StopFilesAsync(
        DeploymentSession deployment, INode node, CancellationToken stop)
    {
        var files = await StopFile.ReadAsync(deployment, node, stop).ConfigureAwait(false);
        return [.. files.Select(file => $"{file}")];
    }

    private static Task<CommandResult> RunAsync(
        INode node, UnitDefinition unit, string[] words, CancellationToken stop) =>
        node.RunAsync(
            new ObservingCommand(words[0], words[1..])
            {
                User = unit.User,
                Environment = unit.Variables.Where(one => one.Key != "PATH" && VariableName().IsMatch(one.Key))
                    .ToDictionary(one => one.Key, one => new Secret(one.Value.Split('\n')[0])),
                AcceptedExitCodes = [0, 1, 2],
                Title = words[0],
            },
            stop);

    [GeneratedRegex("^[A-Za-z_][A-Za-z0-9_]*$")]
    private static partial Regex VariableName();

    [GeneratedRegex("Cannot perform runtime control command|cannot initialize IPC services")]
    private static partial Regex AfterValidation();

    // In a line without its own equals sign, one in the password makes the rest a part of the parameter's name.
    [GeneratedRegex("""^\S+ \[\d+\]: |(?<=entry|character at line \d+) ".*"(?= \(| in config)"""
        + """|(?<=unknown parameter "\w+)\W.*(?=" in config)""")]
    private static partial Regex ZabbixNoise();

    [GeneratedRegex(@"^.*ERROR: (\[\d+\]: )?|(?<=at line \d+):.*")]
    private static partial Regex PgBackRestNoise();
}
