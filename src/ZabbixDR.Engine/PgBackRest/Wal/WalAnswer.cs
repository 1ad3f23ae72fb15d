namespace ZabbixDR.Engine.PgBackRest.Wal;

/// <summary>The result of a search in a WAL segment.</summary>
/// <param name="Commits">The ends of transactions, in log order.</param>
/// <param name="RestorePoints">The restore points, in log order.</param>
internal sealed record WalAnswer(IReadOnlyList<WalCommit> Commits, IReadOnlyList<WalRestorePoint> RestorePoints)
{
    // The last line of an answer. Without it, the node has read no WAL.
    private const string WasRead = "read";

    /// <summary>The first record in the segment of the transaction that was asked for; null if it has none.</summary>
    public PgLsn? Begins { get; init; }

    /// <summary>Whether that transaction drops or creates a database in this segment.</summary>
    public bool ChangesDatabase { get; init; }

    /// <summary>The next transactions that the server named in the segment (RUNNING_XACTS).</summary>
    public IReadOnlyList<uint> Next { get; init; } = [];

    /// <summary>Whether the last record may be one of those asked for, and ends in a later segment.</summary>
    public bool IsCutOff { get; init; }

    // The origin of PostgreSQL's timestamps, which are in microseconds.
    private static readonly DateTimeOffset s_epoch = new(2000, 1, 1, 0, 0, 0, TimeSpan.Zero);

    /// <summary>Reads the output of <c>find-in-wal.awk</c>; null if the script has read no WAL.</summary>
    public static WalAnswer? Parse(IReadOnlyList<string> lines)
    {
        if (lines is not [.., WasRead])
        {
            return null;
        }

        var found = lines.Select(line => line.Split(' ')).Where(fields => fields.Length == 5)
            .ToLookup(fields => fields[0], StringComparer.Ordinal);
        return new WalAnswer([.. found["end"].Select(Commit)], [.. found["point"].Select(RestorePoint)])
        {
            Begins = found["begin"].Select(fields => (PgLsn?)Lsn(fields)).FirstOrDefault(),
            IsCutOff = lines.Contains("cut"),
            ChangesDatabase = found["database"].Any(),
            Next = [.. found["next"].Select(Transaction)],
        };
    }

    private static WalCommit Commit(string[] fields) => new(
        Lsn(fields), Transaction(fields), s_epoch.AddTicks(Number(fields[4]) * TimeSpan.TicksPerMicrosecond));

    private static uint Transaction(string[] fields) =>
        uint.Parse(fields[3], NumberStyles.HexNumber, CultureInfo.InvariantCulture);

    private static WalRestorePoint RestorePoint(string[] fields) => new(Lsn(fields), Name(fields[4]));

    private static PgLsn Lsn(string[] fields) =>
        new(Number(fields[1]) + long.Parse(fields[2], CultureInfo.InvariantCulture));

    private static long Number(string digits) =>
        long.Parse(digits, NumberStyles.HexNumber, CultureInfo.InvariantCulture);

    private static string Name(string digits) =>
        SafeText.Of(Encoding.UTF8.GetString(Convert.FromHexString(digits)).Split('\0')[0]);
}
