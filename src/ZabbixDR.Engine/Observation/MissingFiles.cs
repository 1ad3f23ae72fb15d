using ZabbixDR.Engine.PgBackRest;
using ZabbixDR.Engine.PgBackRest.Info;
using ZabbixDR.Engine.PgBackRest.Wal;

namespace ZabbixDR.Engine.Observation;

/// <summary>
/// Compares the manifest of a backup set with the primary's catalog. A replay re-creates a missing file with empty
/// pages, so after a restore no query need fail.
/// </summary>
internal static class MissingFiles
{
    /// <summary>The shell function missing_files, which the scheduled jobs use too.</summary>
    public static string Function { get; } =
        $"missing_files_program={ShellQuoting.Quote([NodeScript.Read("missing-files.awk")])}\n"
        + NodeScript.Read("missing-files.sh");

    /// <summary>The script that calls it with its own arguments, and with two commands for a shell.</summary>
    public static string Script(string manifest, string catalog) =>
        $"{ShellQuoting.Functions(("read_manifest", manifest), ("list_catalog", catalog))}{Function}\n"
        + "missing_files \"$@\"";

    public static ObservingCommand ListCatalog(PostgresSettings postgres) =>
        new Psql(postgres, EmbeddedText.ReadAsLine("list-relation-files.sql")).ToObserving();

    /// <summary>Returns a set that has just been taken, with its missing files.</summary>
    /// <exception cref="DrException"><c>BackupNotCompared</c>.</exception>
    public static Task<PgBackRestBackup> CompareNewAsync(
        DeploymentSession deployment, INode primary, PgBackRestBackup set, CancellationToken cancellation) =>
        CompareAsync(deployment, primary, set, isNew: true, cancellation);

    /// <summary>Records the missing files of a set in its repository, and returns the set.</summary>
    public static async Task<PgBackRestBackup> MarkAsync(
        DeploymentSession deployment, IChangingNode node, PgBackRestBackup set, CancellationToken cancellation)
    {
        if (!set.Annotations.ContainsKey(SetDamage.Key))
        {
            await deployment.PgBackRest.WorkOn(node)
                .AnnotateAsync(set, [(SetDamage.Key, string.Join(',', set.MissingFiles))], cancellation)
                .ConfigureAwait(false);
        }

        return set;
    }

    /// <summary>The same state, with the missing files of its newest sets if a primary has answered.</summary>
    /// <exception cref="DrException"><c>BackupNotCompared</c>.</exception>
    public static async Task<DeploymentState> AddAsync(
        DeploymentSession deployment, DeploymentState state, CancellationToken cancellation)
    {
        if (state is not { Primary: { Postgres.Status: not null } primary, Backups.Value: { } content })
        {
            return state;
        }

        var node = deployment.Nodes.Get(primary.Name);
        content = await AddAsync(deployment, node, content, cancellation).ConfigureAwait(false);
        return new(state.Readings with { Backups = new(content) });
    }

    /// <summary>The same within a deadline.</summary>
    public static Task<Fact<DeploymentState>> AddAsync(
        DeploymentSession deployment, DeploymentState state, Deadline deadline) => deadline.AskAsync(
        state.Primary?.Name, "Comparing the newest backup with the catalog", stop => AddAsync(deployment, state, stop));

    /// <summary>
    /// Adds the missing files that no annotation names, as in the sets of other jobs. Each repository is read from its
    /// newest set back to the first intact one. The catalog says nothing about a set outside the primary's history.
    /// </summary>
    /// <exception cref="DrException"><c>BackupNotCompared</c>.</exception>
    public static async Task<StanzaContent> AddAsync(
        DeploymentSession deployment, INode node, StanzaContent content, CancellationToken cancellation)
    {
        if (content.Backups.Count == 0 || deployment.Topology.Postgres is not { MonitorUser: null })
        {
            return content;
        }

        var primary = await deployment.Postgres.GetStatusAsync(node, cancellation).ConfigureAwait(false);
        var (sets, intact, path) = (content.Backups.ToList(), new HashSet<int>(), default(TimelinePath));
        foreach (var set in content.BackupsOf(primary.SystemIdentifier).Reverse())
        {
            if (!set.IsDamaged && !intact.Contains(set.Repository) && await IsInHistoryAsync(set).ConfigureAwait(false))
            {
                var compared = sets[sets.IndexOf(set)] = await SharedReads.ReadAsync(
                    (typeof(MissingFiles), deployment, set.Repository, set.Label),
                    stop => CompareAsync(deployment, node, set, isNew: false, stop),
                    cancellation).ConfigureAwait(false);
                intact.UnionWith(compared.IsDamaged ? [] : [set.Repository]);
            }
        }

        return content with { Backups = sets };

        async Task<bool> IsInHistoryAsync(PgBackRestBackup set)
        {
            if (set.LsnStop is not { } stop || PgLsn.Parse(stop) > primary.Lsn)
            {
                return false;
            }

            path ??= set.Timeline >= primary.Timeline ? null : await StandbyDivergence
                .ReadHistoryAsync(deployment, node, primary.Timeline, cancellation).ConfigureAwait(false);
            return (path ?? TimelinePath.Alone(primary.Timeline)).Has(set);
        }
    }

    /// <summary>The same for work that must go on without a primary or a catalog, such as a recovery.</summary>
    public static async Task<StanzaContent> TryAddAsync(
        DeploymentSession deployment, INode? primary, StanzaContent content, CancellationToken cancellation) =>
        primary is null ? content : (await DrException
            .TryAsync(() => AddAsync(deployment, primary, content, cancellation)).ConfigureAwait(false)).Value
            ?? content;

    private static async Task<PgBackRestBackup> CompareAsync(
        DeploymentSession deployment, INode primary, PgBackRestBackup set, bool isNew, CancellationToken cancellation)
    {
        var postgres = deployment.Topology.Postgres!;
        var manifest = deployment.PgBackRest.On(primary).ReadManifest(set.Repository, set.Label);
        var script = Script($"{manifest}", $"{ListCatalog(postgres)}");
        var command = new ObservingCommand("sh", "-c", script, "sh", isNew ? "1" : "0", postgres.Database)
        {
            User = postgres.User,
            TimeLimit = PgBackRestClient.DefaultTimeLimit,
            Title = $"the comparison of {set.Label} with the catalog",
        };
        var (result, failure) = await DrException.TryAsync(() => primary.RunAsync(command, cancellation))
            .ConfigureAwait(false);
        return set with
        {
            MissingFiles = SetDamage.ParseFiles(result?.Output ?? throw BackupNotCompared(primary, set, failure!)),
        };
    }

    /// <error>It is unknown whether a backup set has the file of each table and index.</error>
    private static DrException BackupNotCompared(INode primary, PgBackRestBackup set, DrException failure) =>
        DrException.Of(
            failure.Kind,
            primary.Name,
            $"Checking that the set {set.Label} has the file of each table",
            failure.CameBack,
            "The primary must be able to read the repository and Zabbix's database. If only the manifest of that set "
                + "is damaged, run Invoke-PgBackRestBackup -Type Full.",
            failure);
}
