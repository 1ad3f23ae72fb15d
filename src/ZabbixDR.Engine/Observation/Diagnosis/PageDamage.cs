namespace ZabbixDR.Engine.Observation.Diagnosis;

/// <summary>Which server has pages with a wrong checksum or has lost a file, and in which tables.</summary>
internal static class PageDamage
{
    public const int MostNamed = 10;

    /// <summary>
    /// PostgreSQL counts a failure when a query reads the page, and the count outlives a repair. A full backup reads
    /// every page: so a later one without page errors clears the server that it has read, and one with them
    /// accuses it.
    /// </summary>
    public static bool IsOn(DeploymentState state, ServerReading server)
    {
        var sets = SetsFrom(state, server);
        var isCounted = server.Facts.Value?.LastChecksumFailure is { } failed && !sets.Exists(
            set => set is { Type: PgBackRestBackupType.Full, HasPageErrors: not true } && set.StartedAt > failed);
        return isCounted || server.HasInvalidPage || sets is [.., { HasPageErrors: true }]
            || LostOn(state, server).Count > 0;
    }

    /// <summary>The kind of damage on a server, as the object of "has".</summary>
    public static string KindOn(DeploymentState state, ServerReading server) =>
        LostOn(state, server).Count > 0 ? "lost a data file" : "damaged pages";

    // The profile Observe may not read a server's files.
    private static IReadOnlyList<string> LostOn(DeploymentState state, ServerReading server) =>
        server.LostFiles ?? SetsFrom(state, server).LastOrDefault()?.MissingFiles ?? [];

    /// <summary>A standby that follows, and on which no damage is known; null if there is none.</summary>
    public static ServerReading? FindUndamaged(DeploymentState state) => state.Servers.FirstOrDefault(
        server => server != state.Primary && state.IsFollowing(server) && !IsOn(state, server));

    /// <summary>What is known of the damage on a server.</summary>
    public static string Describe(DeploymentState state, ServerReading server)
    {
        if (LostOn(state, server) is [_, ..] lost)
        {
            return $"{server} has lost the data of {NameList.Of(lost, MostNamed)}";
        }

        var relations = server.DamagedRelations;
        var where = relations.Count > 0 ? NameList.Of(relations, MostNamed) : "a table that its log names";
        var found = SetsFrom(state, server) switch
        {
            [.., { HasPageErrors: true } set] => $"the backup {set.Label} found them",
            _ when server.HasInvalidPage => "a query has failed at one, and it is still invalid",
            _ => $"{server.Facts.Value!.ChecksumFailures} checksum failures, the last at "
                + $"{server.Facts.Value.LastChecksumFailure:u}",
        };
        return $"{server} has damaged pages in {where} ({found})";
    }

    /// <summary>
    /// The backup sets that have read a server's tables, oldest first. Those of an earlier timeline were taken from
    /// another server, or from the data before a recovery. With backup-standby, pgBackRest reads a standby, and does
    /// not record which of several.
    /// </summary>
    public static List<PgBackRestBackup> SetsFrom(DeploymentState state, ServerReading server)
    {
        var isPrimary = server.Name == state.Primary?.Name;
        if (state.Primary?.Facts.Value is not { Status: var status } || (!isPrimary && state.Servers.Count != 2))
        {
            return [];
        }

        return
        [
            .. from set in state.Backups.Value?.InServiceOf(status.SystemIdentifier) ?? []
               let isFromStandby = set.Options?.GetValueOrDefault("backup-standby") == "true"
               where set.Timeline == status.Timeline && isFromStandby != isPrimary
               orderby set.StoppedAt
               select set,
        ];
    }
}
