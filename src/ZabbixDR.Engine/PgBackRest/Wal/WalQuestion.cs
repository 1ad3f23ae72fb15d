namespace ZabbixDR.Engine.PgBackRest.Wal;

/// <summary>What to search for in a WAL segment.</summary>
/// <param name="Text">The argument of <c>find-in-wal.awk</c>.</param>
internal sealed record WalQuestion(string Text)
{
    /// <summary>The transaction end with the latest time.</summary>
    public static readonly WalQuestion LastCommit = new("last");

    /// <summary>The ends of all transactions.</summary>
    public static readonly WalQuestion Commits = new("ends");

    /// <summary>All restore points.</summary>
    public static readonly WalQuestion RestorePoints = new("points");

    /// <summary>The end of one transaction.</summary>
    public static WalQuestion CommitOf(uint transaction) =>
        new(transaction.ToString("x8", CultureInfo.InvariantCulture));
}
