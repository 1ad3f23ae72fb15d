using ZabbixDR.Engine.Runs.Waits;

namespace ZabbixDR.Engine.Observation.Diagnosis;

/// <summary>Where there is a sign of damaged pages, reads which server and which tables have them.</summary>
internal static partial class ReadPageDamage
{
    private static readonly string s_query = EmbeddedText.Read("name-relation.sql");
    private static readonly string s_header = EmbeddedText.Read("check-page-header.sql");
    private static readonly TimeSpan s_logged = TimeSpan.FromDays(7);

    public static async Task<DeploymentState> RunAsync(
        DeploymentSession deployment, DeploymentState state, Deadline deadline)
    {
        state = (await MissingFiles.AddAsync(deployment, state, deadline).ConfigureAwait(false)).Value ?? state;
        state = await WithSetDetailsAsync(deployment, state, deadline).ConfigureAwait(false);
        state = await ReadLostFiles.RunAsync(deployment, state, deadline).ConfigureAwait(false);
        var servers = await Task.WhenAll(state.Servers.Select(WithNamesAsync)).ConfigureAwait(false);
        return new(state.Readings with { Servers = servers });

        async Task<ServerReading> WithNamesAsync(ServerReading server)
        {
            server = server.Facts.Value is not { HasChecksums: false } ? server : (await deadline
                .AskAsync(server.Name, "Looking for invalid pages", stop => WithInvalidAsync(deployment, server, stop))
                .ConfigureAwait(false)).Value ?? server;
            var (names, _) = !PageDamage.IsOn(state, server) ? default : await deadline
                .AskAsync(server.Name, "Finding damaged tables", stop => NameAsync(deployment, state, server, stop))
                .ConfigureAwait(false);
            return server with { DamagedRelations = names ?? [] };
        }
    }

    // Without checksums, neither PostgreSQL nor a backup counts damaged pages, and only the log names them. A line
    // outlives the repair, so its page is read again.
    private static async Task<ServerReading> WithInvalidAsync(
        DeploymentSession deployment, ServerReading server, CancellationToken cancellation)
    {
        var node = deployment.Nodes.Get(server.Name);
        var pages = (await ReadLogAsync(deployment.Topology, node, cancellation).ConfigureAwait(false))
            .Select(line => InvalidPage().Match(line)).Where(page => page.Success).Reverse()
            .DistinctBy(page => page.Value).Take(PageDamage.MostNamed);
        foreach (var page in pages)
        {
            var session = await deployment.Postgres.OpenAsync(node, Psql.MaintenanceDatabase, cancellation)
                .ConfigureAwait(false);
            await using var closing = session.ConfigureAwait(false);
            string[] values = [page.Groups["file"].Value, page.Groups["block"].Value];
            if (await session.QueryAsync("Reading a page", s_header, row => row.GetBoolean(0), cancellation, values)
                .ConfigureAwait(false) is [true])
            {
                return server with { HasInvalidPage = true };
            }
        }

        return server;
    }

    // Only a set's own record says whether a standby was read, and which files were damaged.
    private static async Task<DeploymentState> WithSetDetailsAsync(
        DeploymentSession deployment, DeploymentState state, Deadline deadline)
    {
        if (state is not { Primary: { } primary, Backups.Value: { } content })
        {
            return state;
        }

        var failed = state.Servers.Min(server => server.Facts.Value?.LastChecksumFailure);
        var newest = content.Backups.MaxBy(set => set.StoppedAt);
        var node = deployment.Nodes.Get(primary.Name);
        var sets = await Task.WhenAll(content.Backups.Select(async set =>
            (set == newest && set.IsDamaged)
            || (set.Type == PgBackRestBackupType.Full && set.StartedAt > failed)
                ? (await ReadAsync(set).ConfigureAwait(false)).Value ?? set
                : set)).ConfigureAwait(false);
        return new(state.Readings with { Backups = new(content with { Backups = sets }) });

        Task<Fact<PgBackRestBackup>> ReadAsync(PgBackRestBackup set) => deadline.AskAsync(
            node.Name, $"Reading {set.Label}", stop => deployment.PgBackRest.ReadSetAsync(node, set, stop));
    }

    // The relations whose files the server's log or the newest backup report.
    private static async Task<IReadOnlyList<string>> NameAsync(
        DeploymentSession deployment, DeploymentState state, ServerReading server, CancellationToken cancellation)
    {
        var node = deployment.Nodes.Get(server.Name);
        var (logged, _) = await DrException.TryAsync(() => ReadLogAsync(state.Topology, node, cancellation))
            .ConfigureAwait(false);
        var set = PageDamage.SetsFrom(state, server).LastOrDefault();
        var files = (logged ?? []).Concat(set?.PageErrorFiles ?? []).Select(file => RelationFile().Match(file))
            .Where(file => file.Success).DistinctBy(file => file.Value).Take(PageDamage.MostNamed);
        var databases = await deployment.Postgres.GetDatabasesAsync(node, cancellation).ConfigureAwait(false);
        var names = new List<string>();
        foreach (var file in files)
        {
            var isOfDatabase = uint.TryParse(file.Groups["database"].Value, CultureInfo.InvariantCulture, out var oid);
            var database = isOfDatabase ? databases.GetValueOrDefault(oid) : null;
            names.Add(database is null ? $"file {file.Value}" : await NameAsync(database, file).ConfigureAwait(false));
        }

        return names;

        async Task<string> NameAsync(string database, Match file)
        {
            var session = await deployment.Postgres.OpenAsync(node, database, cancellation).ConfigureAwait(false);
            await using (session.ConfigureAwait(false))
            {
                string[] values = [$"0{file.Groups["space"].Value}", file.Groups["node"].Value];
                var rows = await session
                    .QueryAsync("Naming a relation", s_query, row => row.SafeString(0), cancellation, values)
                    .ConfigureAwait(false);
                return rows is [var name, ..] ? $"{name} of database {database}" : $"file {file.Value}";
            }
        }
    }

    private static async Task<List<string>> ReadLogAsync(DrTopology topology, INode node, CancellationToken stop)
    {
        if (topology.Postgres!.MonitorUser is not null)
        {
            return [];
        }

        var log = await ServiceLog.FindAsync(topology, node, NodeRole.Postgres, stop).ConfigureAwait(false);
        return [.. await log.FindLinesAsync(node, "invalid page in block", s_logged, stop).ConfigureAwait(false)];
    }

    [GeneratedRegex(@"(?:(?:base|pg_tblspc/(?<space>\d+)/[^/]+)/(?<database>\d+)|global)/(?<node>\d+)")]
    private static partial Regex RelationFile();

    // PostgreSQL 18 quotes the path. It rebuilds the other forks, such as a free space map, by itself or with VACUUM.
    [GeneratedRegex(
        @"block (?<block>\d{1,10}) of relation \W*(?<file>(?:(?:base|pg_tblspc/\d+/\w+)/\d+|global)/\d+)\b")]
    private static partial Regex InvalidPage();
}
