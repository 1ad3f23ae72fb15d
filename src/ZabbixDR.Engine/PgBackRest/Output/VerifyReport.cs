namespace ZabbixDR.Engine.PgBackRest.Output;

/// <summary>
/// The log of <c>pgbackrest verify --verbose</c> at level detail (src/command/verify/verify.c). The exit code is always
/// 0, and the status ignores missing WAL. Only the log lines show it.
/// </summary>
internal sealed partial record VerifyReport
{
    /// <summary>The missing or damaged files.</summary>
    public required IReadOnlyList<BadFile> Files { get; init; }

    /// <summary>The sets with a missing or unusable manifest, and whether its copy could be used.</summary>
    public required IReadOnlyDictionary<string, bool> Manifests { get; init; }

    /// <summary>Errors of the whole stanza, such as no usable backup.info, or histories that do not match.</summary>
    public required IReadOnlyList<string> Stanza { get; init; }

    /// <summary>The number of WAL segments read.</summary>
    public required long Wal { get; init; }

    /// <summary>The number of backup files read.</summary>
    public required long BackupFiles { get; init; }

    /// <summary>Whether verify completed and logged a status.</summary>
    public required bool IsComplete { get; init; }

    /// <summary>Whether that status is an error, as it also is for a duplicate WAL segment.</summary>
    public bool HasError { get; init; }

    /// <summary>Runs verify and reads its log.</summary>
    /// <exception cref="DrException">
    /// <c>VerifyBroke</c>, those of <see cref="PgBackRestErrors.From"/> and of <see cref="INode"/>.
    /// </exception>
    public static async Task<VerifyReport> MakeAsync(
        INode node, ObservingCommand command, CancellationToken cancellation)
    {
        var lines = new List<string>();
        var console = new BackupConsole(null, null);
        var result = await node.RunAsync(
            command,
            line =>
            {
                lines.Add(PgBackRestText.Printable(line));
                console.Take(line);
            },
            cancellation).ConfigureAwait(false);
        console.Finish();
        var error = console.Error ?? BackupConsole.ErrorIn(result.Error);
        if (result.ExitCode != 0)
        {
            throw PgBackRestErrors.From(node.Name, command, result.ExitCode, error);
        }

        return Read(lines) is { IsComplete: true } report
            ? report
            : throw PgBackRestErrors.VerifyBroke(node.Name, command, result.ExitCode, error);
    }

    /// <summary>Reads a log.</summary>
    public static VerifyReport Read(IEnumerable<string> lines)
    {
        var files = new List<BadFile>();
        var manifests = new Dictionary<string, bool>(StringComparer.Ordinal);
        var stanza = new List<string>();
        var (wal, backupFiles, isComplete, hasError) = (0L, 0L, false, false);
        foreach (var line in lines)
        {
            var text = ConsoleLine.Read(line)?.Text ?? line.Trim();
            if (File().Match(text) is { Success: true } file)
            {
                var (how, why) = (file.Groups["how"].Value, file.Groups["why"]);
                files.Add(new BadFile(file.Groups["path"].Value, StateOf(how), why.Success ? why.Value : how));
            }
            else if (CopyUsed().Match(text) is { Success: true } copy)
            {
                manifests[copy.Groups[1].Value] = true;
            }
            else if (SetLine().Match(text) is { Success: true } set)
            {
                backupFiles += Count(set, "count");
                if (IsWithoutManifest(set))
                {
                    manifests[set.Groups["label"].Value] = false;
                }
            }
            else if (ArchiveLine().Match(text) is { Success: true } archive)
            {
                wal += Count(archive, "count");
            }
            else if (StanzaLine().IsMatch(text))
            {
                stanza.Add(text);
            }

            isComplete |= text.StartsWith("status: ", StringComparison.Ordinal);
            hasError |= text == "status: error";
        }

        return new VerifyReport
        {
            Files = files,
            Manifests = manifests,
            Stanza = stanza,
            Wal = wal,
            BackupFiles = backupFiles,
            IsComplete = isComplete,
            HasError = hasError,
        };
    }

    // If both manifests of a set are unusable, verify reports the set as invalid and checks no file.
    private static bool IsWithoutManifest(Match set)
    {
        var status = set.Groups["status"].Value;
        return status == "manifest missing" || (status == "invalid" && Count(set, "count") == 0);
    }

    private static PgBackRestFileState StateOf(string how) => how switch
    {
        "file missing" => PgBackRestFileState.Lost,
        "invalid result" => PgBackRestFileState.Unreadable,
        _ => PgBackRestFileState.Damaged,
    };

    private static long Count(Match match, string group) =>
        long.Parse(match.Groups[group].ValueSpan, CultureInfo.InvariantCulture);

    [GeneratedRegex(@"^(?<how>file missing|invalid checksum|invalid size|invalid result) "
        + @"'?(?<path>[^':]+(?:'(?!$)[^':]*)*)'?(?:: (?<why>.*))?$")]
    private static partial Regex File();

    [GeneratedRegex("^([0-9]{8}-[0-9]{6}F(?:_[0-9]{8}-[0-9]{6}[DI])?)"
        + "/backup.manifest is missing or unusable, using copy$")]
    private static partial Regex CopyUsed();

    [GeneratedRegex("^backup: (?<label>[0-9FDI_-]+), status: (?<status>valid|invalid|manifest missing|in-progress), "
        + "total files checked: (?<count>[0-9]+),")]
    private static partial Regex SetLine();

    [GeneratedRegex(@"^archiveId: [0-9.]+-[0-9]+, total WAL checked: (?<count>[0-9]+),")]
    private static partial Regex ArchiveLine();

    [GeneratedRegex("^(?:No usable |archive and backup history lists do not match"
        + "|backup info file and archive info file do not match)")]
    private static partial Regex StanzaLine();

    /// <summary>A missing or damaged file.</summary>
    /// <param name="Path">Its path within <c>archive/STANZA</c> or <c>backup/STANZA</c>.</param>
    /// <param name="Why">The reason in pgBackRest's words.</param>
    internal sealed record BadFile(string Path, PgBackRestFileState State, string Why);
}
