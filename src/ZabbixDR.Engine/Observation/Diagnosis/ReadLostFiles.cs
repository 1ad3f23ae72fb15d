namespace ZabbixDR.Engine.Observation.Diagnosis;

/// <summary>
/// Finds the servers that have lost a file which a backup set lacks. A standby's replay re-creates the file with empty
/// pages, so its pages are compared with those of the other servers.
/// </summary>
internal static class ReadLostFiles
{
    private static readonly string s_query = EmbeddedText.Read("sample-files.sql");

    public static async Task<DeploymentState> RunAsync(
        DeploymentSession deployment, DeploymentState state, Deadline deadline)
    {
        var sets = state.Backups.Value?.InServiceOf(state.Primary?.Postgres.Answer?.SystemIdentifier) ?? [];
        var files = string.Join(',', sets.SelectMany(set => set.MissingFiles).Distinct());
        if (files.Length == 0 || state.Topology.Postgres is not { MonitorUser: null, Database: var database })
        {
            return state;
        }

        var samples = await Task.WhenAll(state.Servers.Select(async server => server.Postgres.Answer is null
            ? null
            : (await deadline.AskAsync(server.Name, "Reading the files that a backup lacks", stop =>
                SampleAsync(server.Name, stop)).ConfigureAwait(false)).Value)).ConfigureAwait(false);
        var all = samples.SelectMany(pages => pages ?? []).ToList();
        var servers = state.Servers.Zip(
            samples,
            (server, own) => server with
            {
                LostFiles = own is null ? null : LostAmong(own, all, isPrimary: server == state.Primary),
            });
        return new(state.Readings with { Servers = [.. servers] });

        async Task<IReadOnlyList<Page>> SampleAsync(string node, CancellationToken stop)
        {
            var session = await deployment.Postgres.OpenAsync(deployment.Nodes.Get(node), database, stop)
                .ConfigureAwait(false);
            await using (session.ConfigureAwait(false))
            {
                return await session.QueryAsync(
                    "Reading the files that a backup lacks",
                    s_query,
                    row => new Page(
                        row.SafeString(0), row.GetInt32(1), row.IsDBNull(2) ? null : row.GetInt64(2), row.GetInt64(3)),
                    stop,
                    files).ConfigureAwait(false);
            }
        }
    }

    /// <summary>Refuses a server that is known to have lost a file, before it is promoted or copied.</summary>
    /// <exception cref="DrException"><c>ServerLacksData</c>; why its state or the primary's is unknown.</exception>
    public static async Task RequireNoneAsync(DeploymentSession deployment, string node, CancellationToken stop)
    {
        var (parts, limits) = (StateParts.ServerRoles | StateParts.Backups, deployment.Limits());
        var state = await ReadDeployment.PartsAsync(deployment, parts, limits.Usual, stop).ConfigureAwait(false);
        state = await ReadDeployment.WithLateBackupsAsync(deployment, state, stop).ConfigureAwait(false);
        using var deadline = new Deadline(limits.Longer, stop);
        state = (await MissingFiles.AddAsync(deployment, state, deadline).ConfigureAwait(false)).Value ?? state;
        state = await RunAsync(deployment, state, deadline).ConfigureAwait(false);
        var own = state.Servers.First(server => server.Name == node);

        // Only the primary can tell whether a backup lacks a file. The node's own answer is needed if one does.
        var isLacking = state.Backups.Value?.Backups.Any(set => set.MissingFiles.Count > 0) is true;
        if ((state.Primary?.Postgres.Unknown ?? (isLacking ? own.Postgres.Unknown : null)) is { } unknown)
        {
            throw unknown;
        }

        if (own.LostFiles is [_, ..] lost)
        {
            throw ServerLacksData(node, lost, isPrimary: node == state.Primary?.Name);
        }
    }

    /// <summary>
    /// A page may be only in a server's memory. But one that was last changed before that server's checkpoint must be
    /// on its disk. A primary may have no other server to compare with, and an empty first page suffices there.
    /// </summary>
    internal static List<string> LostAmong(IEnumerable<Page> own, List<Page> all, bool isPrimary = false) =>
    [
        .. own.Where(page => page.Lsn is null || (isPrimary && page is { Block: 0, Lsn: 0 })
            || (page.Lsn == 0 && all.Exists(
                other => (other.File, other.Block) == (page.File, page.Block) && other.Lsn > 0
                    && other.Lsn < page.Checkpoint)))
            .Select(page => page.File).Distinct(),
    ];

    /// <error>The server that would be promoted or copied has lost the file of a table or an index.</error>
    private static DrException ServerLacksData(string node, IReadOnlyList<string> lost, bool isPrimary) =>
        DrException.Refusal(
            DrErrorKind.Precondition,
            node,
            "Checking that the server has the file of each table",
            $"it has lost the data of {NameList.Of(lost, PageDamage.MostNamed)}",
            isPrimary
                ? "Repair it first. An index needs only REINDEX. For a table, run Restore-PgPointInTime -Latest."
                : "Rebuild it first. Get-DrScenario shows how.");

    internal sealed record Page(string File, int Block, long? Lsn, long Checkpoint);
}
