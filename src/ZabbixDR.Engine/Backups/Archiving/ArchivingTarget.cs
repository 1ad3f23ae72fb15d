using System.Buffers;
using System.Text.Json.Nodes;

namespace ZabbixDR.Engine.Backups.Archiving;

/// <summary>
/// The settings for archiving the WAL of a stanza. A command that does the same in another form, with other options or
/// another path to pgBackRest, is correct too and is left unchanged.
/// </summary>
/// <param name="Timeout">
/// The time after which a partly filled segment is archived; null accepts any current setting, and stands for
/// <see cref="DefaultTimeout"/> where there is none.
/// </param>
internal sealed partial record ArchivingTarget(string Stanza, TimeSpan? Timeout)
{
    /// <summary>Without a timeout, a quiet database can lose an unlimited time span.</summary>
    public static readonly TimeSpan DefaultTimeout = TimeSpan.FromSeconds(60);

    // A second command, or one that hides a failure: "archive-push %p || true" loses WAL silently.
    private static readonly SearchValues<char> s_shellMarks = SearchValues.Create(";|&<>`$\n");

    /// <summary>The numbers of the repositories.</summary>
    public IReadOnlyList<int> Repositories { get; init; } = [1];

    public PostgresSettings? Postgres { get; init; }

    /// <summary>The command of the replica method. Patroni runs it without a shell, so it needs no quotes.</summary>
    public string Restore => $"pgbackrest {Option} --delta --type=standby restore";

    private string Option => ShellQuoting.Quote([$"--stanza={Stanza}"]);

    public bool IsPush(string? command) =>
        Runs(WithoutPath(PlainPush(command) ?? ""), "archive-push", "%p");

    /// <summary>Whether an archive_command also has the form that the number of repositories needs.</summary>
    public bool IsWantedPush(string? command) =>
        IsPush(command) && (Repositories.Count == 1 || command == PushInsteadOf(command));

    /// <summary>The archive_command that should replace one. It keeps the program and options of a right one.</summary>
    public string PushInsteadOf(string? command)
    {
        var plain = IsPush(command) ? PlainPush(command)! : $"pgbackrest {Option} archive-push \"%p\"";
        return Repositories.Count > 1
            ? ArchiveCommand.For(
                PushArguments().Replace(WithoutPath(plain), "").Trim(), Stanza, Repositories)
            : plain;
    }

    // A script needs no %p: it can find the segments in pg_wal itself.
    public bool IsOtherArchiver(string? command) => !Placeholder().IsMatch(command ?? "") && !IsPush(command);

    /// <summary>The settings that are missing or wrong, with their right values.</summary>
    public IEnumerable<(string Name, JsonNode Value)> Corrections(Func<string, string?> current)
    {
        if (current("wal_level")?.ToLowerInvariant() is not (null or "replica" or "logical" or "hot_standby"))
        {
            yield return ("wal_level", "replica");
        }

        if (!IsOn(current("archive_mode")))
        {
            yield return ("archive_mode", "on");
        }

        var push = current("archive_command");
        if (push != PushInsteadOf(push))
        {
            yield return ("archive_command", PushInsteadOf(push));
        }

        if (!IsTimeout(Seconds(current("archive_timeout"))))
        {
            yield return ("archive_timeout", (int)(Timeout ?? DefaultTimeout).TotalSeconds);
        }
    }

    public bool IsGet(string? command) =>
        command == GetInsteadOf(command) || Runs(command, "archive-get", "%f", "%p");

    /// <summary>The restore_command that should replace one. It keeps the program and options of a right one.</summary>
    public string GetInsteadOf(string? command) => RestoreCommand.For(ProgramOf(command), Repositories);

    public bool IsRestore(string? command) => Runs(command, "restore", "--delta", "--type=standby");

    /// <summary>
    /// Whether an archive_mode archives; <c>always</c> does so on the standbys too. A bare <c>on</c> of YAML became
    /// true, which Patroni compares wrongly.
    /// </summary>
    public static bool IsOn(string? mode) => mode is "on" or "always";

    /// <summary>Whether an archive_mode is missing or off, in one of PostgreSQL's spellings.</summary>
    public static bool IsOff(string? mode) => mode?.ToLowerInvariant() is null or "off" or "false" or "no" or "0";

    /// <summary>Whether an archive_timeout, in seconds, is correct.</summary>
    public bool IsTimeout(int? seconds) => Timeout is { } wanted ? seconds == (int)wanted.TotalSeconds : seconds > 0;

    /// <summary>
    /// Reads a time as PostgreSQL does, in seconds if it has no unit; null where it is not a time (guc.c,
    /// time_unit_conversion_table).
    /// </summary>
    public static int? Seconds(string? text)
    {
        var trimmed = text?.Trim() ?? "";
        var digits = trimmed.TakeWhile(letter => char.IsAsciiDigit(letter) || letter == '.').Count();
        double? unit = trimmed[digits..].Trim() switch
        {
            "" or "s" => 1,
            "ms" => 0.001,
            "min" => 60,
            "h" => 3600,
            "d" => 86400,
            _ => null,
        };
        return double.TryParse(
            trimmed[..digits], NumberStyles.AllowDecimalPoint, CultureInfo.InvariantCulture, out var number)
            && number * unit is < int.MaxValue and var seconds
            ? (int)Math.Round(seconds)
            : null;
    }

    private string ProgramOf(string? command)
    {
        var call = RestoreCommand.ProgramIn(command) is { } own ? $"{own} archive-get %f %p" : command;
        return Runs(call, "archive-get", "%f", "%p") ? Arguments().Replace(call!, "").Trim() : $"pgbackrest {Option}";
    }

    // pgBackRest takes a segment by its full path too. That may be left over from before a major upgrade.
    private string WithoutPath(string command) => FullPath().Replace(
        command, path => path.Groups[1].Value is var folder && (folder is "" || IsData(folder)) ? "%p" : path.Value);

    private bool IsData(string folder) => Postgres?.DataDirectory is { } data
        ? folder == $"{data.TrimEnd('/')}/"
        : folder.Contains($"/{Postgres?.Version}/", StringComparison.Ordinal);

    [GeneratedRegex(@"(?<= [""']?)(/[^ ""']*/)?pg_wal/%f")]
    private static partial Regex FullPath();

    [GeneratedRegex(@"\A\s*(((/usr)?/bin/)?(true|false)|:|cd [./]|exit( \d+)?)?\s*(#.*)?\z")]
    private static partial Regex Placeholder();

    private static string? PlainPush(string? command) =>
        ArchiveCommand.ProgramIn(command) is { } own ? $"{own} archive-push \"%p\"" : command;

    [GeneratedRegex(@" +(archive-push|[""']?%p[""']?|--archive-timeout[= ]\S+)(?= |$)")]
    private static partial Regex PushArguments();

    [GeneratedRegex(@" +(archive-get|[""']?%[fp][""']?|--repo[= ][0-9]+|--(no-)?archive-async)(?= |$)")]
    private static partial Regex Arguments();

    private bool Runs(string? command, string verb, params string[] others)
    {
        if (command is null || command.AsSpan().ContainsAny(s_shellMarks))
        {
            return false;
        }

        var words = command
            .Replace("\"", "", StringComparison.Ordinal)
            .Replace("'", "", StringComparison.Ordinal)
            .Replace("--stanza ", "--stanza=", StringComparison.Ordinal)
            .Split(' ', StringSplitOptions.RemoveEmptyEntries);
        return words is [var program, ..]
            && (program == "pgbackrest" || program.EndsWith("/pgbackrest", StringComparison.Ordinal))
            && words.Contains($"--stanza={Stanza}") && words.Contains(verb) && others.All(words.Contains);
    }
}
