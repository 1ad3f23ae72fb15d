namespace ZabbixDR.Engine.Postgres;

internal static class WalArchiver
{
    private static readonly TimeSpan s_pause = TimeSpan.FromMilliseconds(500);

    /// <summary>Waits until a finished WAL segment is archived. With archive_mode off, none seems to wait.</summary>
    /// <returns>False if the segment still waits after the limit.</returns>
    public static Task<bool> WaitAsync(
        PostgresClient postgres, INode primary, string segment, TimeSpan limit, CancellationToken cancellation)
    {
        return Poll.UpTo(s_pause).For(limit).UntilAsync(IsArchivedAsync, cancellation);

        async Task<bool> IsArchivedAsync() =>
            (await postgres.GetWaitingWalAsync(primary, cancellation).ConfigureAwait(false))
            .All(file => file.Name != segment);
    }
}
