using System.Text.Json.Serialization;

namespace ZabbixDR.Engine.Recovery.Copy.Drill;

/// <summary>
/// The last drill that passed on a node, or the last one that failed. The node keeps both, so that every machine can
/// read them. They hold no secret.
/// </summary>
/// <param name="Set">The backup set that was restored.</param>
/// <param name="Target">The target that was reached.</param>
/// <param name="StartedAt">The start of the drill.</param>
/// <param name="Elapsed">Its duration.</param>
internal sealed record TestedRestore(string Set, string Target, DateTimeOffset StartedAt, TimeSpan Elapsed)
{
    /// <summary>
    /// The time to restore the newest backup and its WAL at the pace of the drill; null if that is not known.
    /// </summary>
    public TimeSpan? Estimated { get; init; }

    /// <summary>The version of the format. Version 1 has none of the properties below.</summary>
    public int Version { get; init; } = 1;

    /// <summary>The database of the backup set.</summary>
    public string? SystemIdentifier { get; init; }

    /// <summary>
    /// The ids of the checks that failed; null if the drill passed. Every account can read the record, so it leaves out
    /// their findings, which may quote data.
    /// </summary>
    public IReadOnlyList<string>? FailedChecks { get; init; }

    /// <summary>The advice after a failure.</summary>
    public string? Remedy { get; init; }

    /// <summary>The repository of the set; null except in <see cref="KeptDrills"/>.</summary>
    [JsonIgnore(Condition = JsonIgnoreCondition.WhenWritingNull)]
    public int? Repository { get; init; }

    private const UnixFileMode Mode =
        UnixFileMode.UserRead | UnixFileMode.UserWrite | UnixFileMode.GroupRead | UnixFileMode.OtherRead;

    public static FileAttributesOnNode Attributes { get; } = new("root", "root", Mode);

    public bool Restored(PgBackRestBackup set) => (Repository, Set) == (set.Repository, set.Label);

    /// <summary>Whether the drill restored this database. Null stands for one that is not known.</summary>
    public bool IsOf(string? database)
    {
        if (!ulong.TryParse(database, CultureInfo.InvariantCulture, out var identifier))
        {
            return true;
        }

        // The upper half of a system identifier is the time of initdb (BootStrapXLOG in xlog.c).
        return SystemIdentifier is null
            ? StartedAt >= DateTimeOffset.FromUnixTimeSeconds((long)(identifier >> 32))
            : SystemIdentifier == database;
    }

    public static TestedRestore Of(PgRestoreDrill drill, string database)
    {
        var failed = drill.Checks.Where(check => check.Status == CheckStatus.Fail).Select(check => check.Id);
        return new TestedRestore(drill.Set, $"{drill.Target}", drill.StartedAt, drill.Elapsed)
        {
            Estimated = drill.EstimatedRecovery,
            Version = 2,
            SystemIdentifier = database,
            FailedChecks = drill.Passed ? null : [.. failed],
            Remedy = drill.Passed ? null : RunDrill.RemedyFor(drill.Checks),
        };
    }

    /// <summary>
    /// The record with the earlier failures that its drill did not check again; null if it would hide them as a pass.
    /// </summary>
    public TestedRestore? Keeping(IReadOnlyList<string> earlier) => FailedChecks switch
    {
        _ when earlier.Count == 0 => this,
        null => null,
        var own => this with
        {
            FailedChecks = [.. own, .. earlier],
            Remedy = $"{Remedy} The failure in {string.Join(", ", earlier)} is from an earlier drill.",
        },
    };

    /// <summary>Keeps the record on the drill's node.</summary>
    /// <exception cref="DrException">Those of <see cref="NodeFiles"/>.</exception>
    public Task WriteAsync(DeploymentSession deployment, IChangingNode node, CancellationToken cancellation)
    {
        var content = JsonSerializer.SerializeToUtf8Bytes(this);
        return NodeFiles.WriteAsync(node, PathOf(deployment, FailedChecks is null), content, Attributes, cancellation);
    }

    /// <summary>Reads the last one that passed on a node, or that failed; null if there was none.</summary>
    /// <exception cref="DrException"><c>ProvenRestoreUnreadable</c>, and those of <see cref="NodeFiles"/>.</exception>
    public static Task<TestedRestore?> ReadAsync(
        DeploymentSession deployment, INode node, CancellationToken cancellation, bool passed = true) =>
        ReadFileAsync<TestedRestore>(node, PathOf(deployment, passed), cancellation);

    public static async Task<T?> ReadFileAsync<T>(INode node, string path, CancellationToken cancellation)
        where T : class
    {
        var text = await NodeFiles.ReadTextAsync(node, path, cancellation, user: null).ConfigureAwait(false);
        try
        {
            return text is null ? null : JsonSerializer.Deserialize<T>(text);
        }
        catch (JsonException error)
        {
            throw ProvenRestoreUnreadable(node, path, error);
        }
    }

    // A node for drills may serve several deployments. An earlier release takes whatever is in drill-STANZA.json for a
    // drill that passed, so a failure has a file of its own.
    private static string PathOf(DeploymentSession deployment, bool passed) =>
        $"/var/lib/zabbixdr/{(passed ? "" : "failed-")}drill-{deployment.PgBackRest.Stanza}.json";

    /// <error>The record of the last restore drill cannot be read.</error>
    private static DrException ProvenRestoreUnreadable(INode node, string path, Exception cause) => DrException.Of(
        DrErrorKind.InvalidData,
        node.Name,
        $"Reading {path}",
        $"the module did not write this content ({cause.Message})",
        "Remove the file, and run Invoke-PgRestoreDrill.",
        cause);
}
