using ZabbixDR.Engine.Backups;
using ZabbixDR.Engine.Backups.Archiving;
using ZabbixDR.Engine.Backups.Mounting;
using ZabbixDR.Engine.Checks;
using ZabbixDR.Engine.Schedules;
using ZabbixDR.Engine.Setup.Initialization;

namespace ZabbixDR.Engine.Initialization;

/// <summary>
/// Plans Initialize-DrDeployment. The operations say what they would change, and the readiness checks say which backups
/// are missing. So a repeated command continues without a journal.
/// </summary>
public static class PlanInitialization
{
    private static readonly TimeSpan s_limit = TimeSpan.FromMinutes(10);

    /// <summary>Reads the topology file and the nodes. Changes nothing.</summary>
    /// <param name="connected">The session whose file and logins are used.</param>
    /// <param name="request">The user's choices.</param>
    public static async Task<InitializationPlan> RunAsync(
        DeploymentSession connected, InitializationRequest request, CancellationToken cancellation)
    {
        var (repository, switchover, replaces) = request;
        var location = RepositoryChoice.Make(connected.Topology.Path, repository);
        var deployment = connected.With(location.Topology);
        await using var closing = deployment.ConfigureAwait(false);
        _ = deployment.PgBackRest;
        RepositoryChoice.RequireSecrets(deployment, cancellation);
        var isSetUp = await PgBackRestSetup.IsCompleteAsync(deployment, cancellation).ConfigureAwait(false);

        // A working configuration is left alone, even if Install-PgBackRestConfiguration would refuse it.
        var (files, refusal) = await DrException.TryAsync(
            () => PgBackRestSetup.PrepareFilesAsync(deployment, cancellation)).ConfigureAwait(false);
        files ??= isSetUp ? [] : throw refusal!;
        await RepositoryChoice.RequireUnmovedAsync(deployment, files, cancellation).ConfigureAwait(false);
        isSetUp &= !files.Any(file => file.MovesRepository);
        var wanted = new ArchivingRequest(Restart: true, switchover, null, s_limit)
        {
            IsPreview = !isSetUp,
            ReplacesOtherArchiver = replaces,
        };
        var archiving = await WalArchiving.PrepareAsync(deployment, wanted, cancellation).ConfigureAwait(false);
        (List<MountRepository> mounts, List<DrCheck>? checks) = ([], null);
        var (changes, empty) = (location, new List<RepositorySettings>());
        if (isSetUp)
        {
            // This refuses the stanza of another database.
            await InitializeStanza.PrepareAsync(deployment, false, false, s_limit, cancellation).ConfigureAwait(false);
            checks = await CheckAsync(deployment, cancellation).ConfigureAwait(false);
        }
        else
        {
            mounts = await PgBackRestSetup.FindMountsAsync(deployment, cancellation).ConfigureAwait(false);
            (changes, empty) = await OpenAsync(deployment, location, mounts.Count > 0, cancellation)
                .ConfigureAwait(false);
        }

        RepositoryChoice.RequireChosen(repository, empty);
        changes = TopologyDefaults.ForArchives(TopologyDefaults.ForEmpty(changes, empty));
        var schedule = await ReadSchedules.OfAllAsync(deployment, cancellation).ConfigureAwait(false);
        if (schedule.Conflict is { } conflict)
        {
            throw conflict.DeploymentNameInUse();
        }

        var steps = new InitializationSteps(location.Topology, changes, checks, schedule);
        var all = steps.List(files, archiving, switchover).ToList();
        return new InitializationPlan(location, changes)
        {
            Mount = mounts.Count == 0 ? null : InitializationSteps.Mount(mounts),
            Steps = [.. all.Where(one => one.IsNeeded).Select(one => one.Step)],
            Downtime = archiving.IsDone switch
            {
                true => "none",
                _ when switchover => "during the switchover, if WAL archiving needs a restart",
                _ => "while PostgreSQL restarts, if WAL archiving needs a restart",
            },
            Skipped = [.. all.Where(one => !one.IsNeeded).Select(one => one.Step.Title)],
        };
    }

    /// <summary>Plans again after the repository was mounted. A refusal says that this step stays done.</summary>
    /// <inheritdoc cref="RunAsync" path="/param"/>
    public static async Task<InitializationPlan> AfterMountAsync(
        DeploymentSession connected, InitializationRequest request, CancellationToken cancellation)
    {
        var (plan, refusal) = await DrException.TryAsync(
            () => RunAsync(connected, request, cancellation)).ConfigureAwait(false);
        return plan ?? throw refusal!.After(new("The repository is now mounted, and the topology file names it."));
    }

    // A repository that is not mounted yet counts as empty, so that the plan names each change that may follow.
    private static async Task<(TopologyChanges Changes, List<RepositorySettings> Empty)> OpenAsync(
        DeploymentSession deployment, TopologyChanges changes, bool isUnmounted, CancellationToken cancellation)
    {
        var empty = new List<RepositorySettings>();
        foreach (var repository in deployment.Topology.PgBackRest!.Repositories)
        {
            var isEncrypted = isUnmounted && repository.Mount is not null
                ? null
                : await PgBackRestSetup.IsEncryptedAsync(deployment, repository, cancellation).ConfigureAwait(false);
            if (isEncrypted is null)
            {
                empty.Add(repository);
            }
            else
            {
                changes = RepositoryChoice.Open(changes, repository, isEncrypted.Value);
            }
        }

        return (changes, empty);
    }

    private static async Task<List<DrCheck>> CheckAsync(DeploymentSession deployment, CancellationToken cancellation)
    {
        var (checks, limits) = (new List<DrCheck>(), CheckThresholds.Of(deployment.Topology));
        var results = CheckRun.ResultsAsync(deployment, InitializationSteps.CheckIds, limits, cancellation);
        await foreach (var check in results.ConfigureAwait(false))
        {
            checks.Add(check);
        }

        return checks;
    }
}
