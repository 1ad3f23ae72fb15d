using ZabbixDR.Engine.Backups;
using ZabbixDR.Engine.PgBackRest;
using ZabbixDR.Engine.Schedules.OldJobs;

namespace ZabbixDR.Engine.Schedules;

/// <summary>Finds the backups that an installation of jobs would cost. Changes nothing.</summary>
public static partial class ScheduleLosses
{
    private static readonly DrScheduledJob[] s_backups =
    [
        DrScheduledJob.FullBackup, DrScheduledJob.DiffBackup, DrScheduledJob.EtcdSnapshot, DrScheduledJob.Configuration,
    ];

    /// <summary>A text for each loss, which begins with the names of its hosts.</summary>
    /// <param name="schedules">The schedules that are to be installed.</param>
    /// <param name="retiresCron">Whether the cron jobs that they replace are turned off.</param>
    /// <exception cref="DrException">Those of <see cref="NodeFiles"/>.</exception>
    public static async Task<IReadOnlyList<string>> FindAsync(
        DeploymentSession deployment, IEnumerable<HostSchedule> schedules, bool retiresCron,
        CancellationToken cancellation)
    {
        ArgumentNullException.ThrowIfNull(schedules);
        var all = new List<(string? Node, string Text)>();
        foreach (var schedule in schedules)
        {
            var losses = schedule.Jobs.Where(job => job.Schedule is null && s_backups.Contains(job.Job))
                .Select(job => $"the job {job.Job} is removed, because the topology sets it to never.").ToList();
            if (schedule is { InstallsRetention: true, IsRight: false })
            {
                losses.AddRange(await FindDroppedAsync(deployment, schedule, cancellation).ConfigureAwait(false));
                losses.AddRange(await FindShorterAsync(deployment, schedule, retiresCron, cancellation)
                    .ConfigureAwait(false));
            }

            var texts = losses.Select(loss => $"{schedule.Node.Name}: {loss}").Concat(schedule.Displaced);
            all.AddRange(texts.Select(text => ((string?)schedule.Node.Name, text)));
        }

        return [.. NameList.Merge(all)];
    }

    /// <summary>The numbers of the repositories that only the old program backs up.</summary>
    internal static IEnumerable<string> Dropped(string old, string @new) => Numbers(old).Except(Numbers(@new));

    private static IEnumerable<string> Numbers(string program) =>
        Repository().Matches(program).Select(match => match.Value);

    private static async Task<IEnumerable<string>> FindDroppedAsync(
        DeploymentSession deployment, HostSchedule schedule, CancellationToken cancellation)
    {
        var path = new JobPrograms(deployment).PathOn(new ScheduledHost(schedule.Node, [], IsManagement: false));
        if (schedule.Written.FirstOrDefault(file => file.Path == path).Text is not { } program)
        {
            return [];
        }

        var old = await NodeFiles.ReadTextAsync(schedule.Node, path, cancellation, user: null).ConfigureAwait(false);
        return Dropped(old ?? "", program).Select(number => $"the jobs no longer back up into repository {number}.");
    }

    private static async Task<IEnumerable<string>> FindShorterAsync(
        DeploymentSession deployment, HostSchedule schedule, bool retiresCron, CancellationToken cancellation)
    {
        var (node, timers) = (schedule.Node, new List<BackupTimer>());
        var jobs = schedule.Jobs.Where(job => job.Job is DrScheduledJob.FullBackup or DrScheduledJob.DiffBackup);
        foreach (var job in jobs)
        {
            var written = schedule.Written.FirstOrDefault(file => UnixPath.Name(file.Path) == $"{job.Unit}.timer");
            var old = written.Path is { } path
                ? Calendar().Match(await NodeFiles.ReadTextAsync(node, path, cancellation, user: null)
                    .ConfigureAwait(false) ?? "").Value
                : job.Schedule;
            timers.Add(new(job.Job, old is "" ? null : old, job.Schedule));
        }

        if (timers.TrueForAll(timer => timer.Old == timer.New))
        {
            return [];
        }

        var (cron, _) = await DrException
            .TryAsync(() => HostCron.ReadAsync(deployment, node, asRoot: true, cancellation)).ConfigureAwait(false);
        var (cover, losses) = (new BackupCover(timers, cron?.Jobs ?? [], retiresCron), new List<string>());
        foreach (var number in RepositoryHost.ReachedBy(deployment.Topology, node.Definition).Select(one => one.Number))
        {
            var retentions = await AppliedRetention.ReadAsync(deployment, node, number, cancellation)
                .ConfigureAwait(false);
            var (content, _) = await DrException.TryAsync(
                () => ReadBackups.FromAnyNodeAsync(deployment, number, PgBackRestClient.DefaultTimeLimit, cancellation))
                .ConfigureAwait(false);
            losses.AddRange(retentions.SelectMany(one => cover.Losses(number, one, content?.Backups ?? [])).Take(1));
        }

        return losses;
    }

    [GeneratedRegex("(?<=--repo=)[0-9]+")]
    private static partial Regex Repository();

    [GeneratedRegex("(?<=^OnCalendar=).*", RegexOptions.Multiline)]
    private static partial Regex Calendar();
}
