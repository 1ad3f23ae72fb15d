using ZabbixDR.Engine.Cluster;
using ZabbixDR.Engine.Patroni.Config;
using ZabbixDR.Engine.Runs.Locks;
using ZabbixDR.Engine.Runs.Prerequisites;

namespace ZabbixDR.Engine.Backups.Archiving;

/// <summary>Turns WAL archiving on in a single server, with ALTER SYSTEM and a restart of its unit.</summary>
internal sealed class ServerArchiving(
    DeploymentSession deployment, ArchivingRequest request, ArchivingTarget target, INode node, ServerSettings found)
    : IWalArchiving
{
    private static readonly TimeSpan s_pause = TimeSpan.FromMilliseconds(250);
    private static readonly TimeSpan s_reload = TimeSpan.FromSeconds(10);

    private readonly List<PgSettingChange> _changes = found.Changes(target);

    public string Scope => node.Name;

    public IReadOnlyList<string> Warnings => [];

    public bool ReplacesOtherArchiver => Replaced.Count > 0;

    // A file may have the right value while nobody has reloaded it.
    public bool IsDone =>
        _changes.Count == 0 && !Restarts && found.NotInEffect(target).All(ServerSettings.NeedsRestart);

    private IReadOnlyList<string> Replaced { get; init; } = [];

    private bool NeedsRestart => found.NotInEffect(target).Exists(ServerSettings.NeedsRestart);

    private bool Restarts => request.Restart && NeedsRestart;

    private List<string> ShownChanges => [.. _changes.Select(Show)];

    /// <summary>Reads the server and determines the changes. Changes nothing.</summary>
    /// <exception cref="DrException">
    /// <c>ClusterRequired</c>, for a switchover; <c>ArchivingOverridden</c>; <c>RepositoryUnready</c>;
    /// <c>OtherArchiverInUse</c>; those of <see cref="FindPrimary"/> and of <see cref="ServerStartNeeded"/>.
    /// </exception>
    public static async Task<IWalArchiving> PrepareAsync(
        DeploymentSession deployment, ArchivingRequest request, CancellationToken cancellation)
    {
        if (request.Switchover)
        {
            deployment.RequireCluster("-Switchover");
        }

        var target = WalArchiving.TargetOf(deployment, request);
        var node = (await FindPrimary.RunAsync(deployment, cancellation).ConfigureAwait(false)).Node;
        await WalArchiving.RequireReadyAsync(deployment, node, request, cancellation).ConfigureAwait(false);
        var found = await ServerSettings.ReadAsync(deployment, node, cancellation).ConfigureAwait(false);
        ArchivingOverrides.RequireNoLibrary(node.Name, found.Library);
        var archiving = new ServerArchiving(deployment, request, target, node, found)
        {
            Replaced = OtherArchiver.RequireConsent(request, target, found.Commands),
        };
        if (archiving.Restarts)
        {
            await new ServerStartNeeded(node.Name).TryAsync(deployment, cancellation).ConfigureAwait(false);
        }

        return archiving;
    }

    public string Title => $"Turn WAL archiving on: server {Scope}, stanza {target.Stanza}";

    public IEnumerable<string> Actions => ShownChanges.Select(change => $"ALTER SYSTEM: {change}").Concat(
    [
        .. Replaced,
        "reload PostgreSQL's configuration",
        Restarts ? "restart PostgreSQL: Zabbix cannot write until it is back, and then reconnects" : null,
        NeedsRestart && !Restarts
            ? "no restart: a setting that needs one stays pending (-Restart)"
            : "switch a WAL segment and wait for it in every repository",
    ]).OfType<string>();

    public Task<PgWalArchiving> ReportAsync(CancellationToken cancellation) => ResultAsync(cancellation);

    public async Task<PgWalArchiving> RunAsync(
        ChangePermit permit, IProgress<OperationProgress> progress, CancellationToken cancellation)
    {
        var changing = await deployment.Nodes.ChangingAsync(node, permit, cancellation).ConfigureAwait(false);
        var held = await SharedNode.OfAsync(changing, cancellation, permit.Command).ConfigureAwait(false);
        progress.Report(new OperationProgress("Changing the settings"));
        var statements = _changes.Select(one => $"ALTER SYSTEM SET {one.Key} = {SqlText.Literal(one.After!)};\n");
        await Psql.OnCluster(deployment.Topology.Postgres!)
            .WithScript("ALTER SYSTEM", $"{string.Concat(statements)}SELECT pg_reload_conf();\n")
            .RunAsync(held, cancellation).ConfigureAwait(false);
        if (Restarts)
        {
            progress.Report(new OperationProgress("Restarting PostgreSQL"));
            await RestartServer.RunAsync(deployment, held, request.TimeLimit, cancellation).ConfigureAwait(false);
        }

        await RequireInEffectAsync(cancellation).ConfigureAwait(false);
        if (Restarts || !NeedsRestart)
        {
            progress.Report(new OperationProgress("Waiting for a WAL segment in every repository"));
            await WalArchiving.CheckAsync(deployment, node, permit, cancellation).ConfigureAwait(false);
        }

        return await ResultAsync(cancellation).ConfigureAwait(false);
    }

    private static string Show(PgSettingChange change) =>
        $"{change with { Before = change.Before is null ? null : ShownValue.Of(change.Key, change.Before) }}";

    // The reload is a signal, which the server handles a moment later.
    private async Task RequireInEffectAsync(CancellationToken cancellation)
    {
        var wrong = await Poll.UpTo(s_pause).For(s_reload).UntilAsync(FindWrongAsync, one => one is null, cancellation)
            .ConfigureAwait(false);
        if (wrong is not null)
        {
            throw WalArchiving.ArchivingNotInEffect(
                node.Name,
                $"{wrong.Key} is '{ShownValue.Of(wrong.Key, wrong.Before ?? "")}'",
                "The server's command line overrides ALTER SYSTEM, and an error in a configuration file prevents a "
                    + "reload. Look at pg_settings.source and at pg_file_settings.error.");
        }

        async Task<PgSettingChange?> FindWrongAsync() =>
            (await ServerSettings.ReadAsync(deployment, node, cancellation).ConfigureAwait(false)).NotInEffect(target)
            .Find(setting => Restarts || !ServerSettings.NeedsRestart(setting));
    }

    private async Task<PgWalArchiving> ResultAsync(CancellationToken cancellation)
    {
        var archiver = await deployment.Postgres.GetArchiverAsync(node, cancellation).ConfigureAwait(false);
        var isPending = NeedsRestart && !Restarts;
        return new PgWalArchiving
        {
            Scope = Scope,
            Stanza = target.Stanza,
            Leader = node.Name,
            Changes = ShownChanges,
            Restarted = Restarts ? [node.Name] : [],
            PendingRestart = isPending ? [node.Name] : [],
            ArchivedWal = archiver.LastArchivedWal,
            ArchivedAt = archiver.LastArchivedTime,
        };
    }
}
