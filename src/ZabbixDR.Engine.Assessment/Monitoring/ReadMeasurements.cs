using ZabbixDR.Engine.Backups;
using ZabbixDR.Engine.PgBackRest.Info;
using ZabbixDR.Engine.PgBackRest.Wal;
using ZabbixDR.Engine.Recovery.Copy.Drill;
using ZabbixDR.Engine.Recovery.Targets;
using ZabbixDR.Engine.Schedules;

namespace ZabbixDR.Engine.Monitoring;

/// <summary>Reads the figures for dashboards. What does not answer in time is unknown, and stops no alert.</summary>
internal static class ReadMeasurements
{
    private const string Management = "management";
    private static readonly TimeSpan s_timeLimit = TimeSpan.FromMinutes(1);

    public static async Task<Measurements> RunAsync(DeploymentSession deployment, CancellationToken cancellation)
    {
        using var deadline = new Deadline(s_timeLimit, cancellation);
        var repositories = RepositoriesAsync(deployment, deadline, cancellation);
        var restore = VerifiedRestoreAsync(deployment, deadline);
        var jobs = JobsAsync(deployment, deadline);
        await Task.WhenAll(repositories, restore, jobs).ConfigureAwait(false);
        return new Measurements(
            Clock.Now,
            await repositories.ConfigureAwait(false),
            await restore.ConfigureAwait(false),
            await jobs.ConfigureAwait(false));
    }

    /// <summary>The figures of one repository.</summary>
    internal static RepositoryMeasurement Of(int number, Fact<StanzaContent> content, Fact<RecoveryWindows> windows)
    {
        // A set that is dated in the future would report a fresh backup until then.
        var sets = (content.Value?.UsableBackupsOf(null) ?? [])
            .Where(set => set.Repository == number && !ClockSkew.IsInFuture(set.StoppedAt, Clock.Now)).ToList();
        var whyNot = content.Value?.Repositories.Contains(number) is true
            ? "there is no such backup"
            : Reason(content.Unknown, content.Value?.Failures);
        var full = sets.Where(set => set.Type == PgBackRestBackupType.Full);
        var own = windows.Value?.Windows.Where(window => window.Repository == number).ToList() ?? [];
        var current = own.Where(window => window.IsCurrent).Select(window => window.UpperEdge - window.From);
        var isKnown = windows.Value is { WhyUnknown: null } read && (read.Failures.Count == 0 || own.Count > 0);
        return new RepositoryMeasurement(
            number,
            new(sets.Max(set => (DateTimeOffset?)set.StoppedAt), whyNot),
            new(full.Max(set => (DateTimeOffset?)set.StoppedAt), whyNot),
            new(
                isKnown ? current.Append(TimeSpan.Zero).Max() : null,
                windows.Value?.WhyUnknown ?? Reason(windows.Unknown, windows.Value?.Failures)));
    }

    private static string Reason(DrException? unknown, IReadOnlyList<DrException>? failures) =>
        unknown?.Finding ?? string.Join("; ", failures?.Select(failure => failure.Finding) ?? []);

    private static async Task<IReadOnlyList<RepositoryMeasurement>> RepositoriesAsync(
        DeploymentSession deployment, Deadline deadline, CancellationToken cancellation)
    {
        if (deployment.Topology.PgBackRest is not { } settings)
        {
            return [];
        }

        // Half of the time: then a repository that hangs does not hide the others.
        var content = await deadline.AskAsync(
            null, "Reading the backups", stop => ReadBackups.FromAnyNodeAsync(deployment, null, s_timeLimit / 2, stop))
            .ConfigureAwait(false);
        using var listing = new Deadline(s_timeLimit * WalScope.TimeFactor(content.Value?.Backups ?? []), cancellation);
        var windows = await listing.AskAsync(
            null,
            "Reading the recovery windows",
            stop => ReadRecoveryWindows.RunAsync(deployment, null, s_timeLimit / 2, stop)).ConfigureAwait(false);
        return [.. settings.Repositories.Select(repository => Of(repository.Number, content, windows))];
    }

    private static async Task<Measured<DateTimeOffset>> VerifiedRestoreAsync(
        DeploymentSession deployment, Deadline deadline)
    {
        var reading = DrillRecords.ReadAsync(deployment, _ => true, deadline);
        var state = await deadline.AskAsync(
            null,
            "Reading the running database",
            stop => ReadDeployment.PartsAsync(deployment, StateParts.ServerRoles, deployment.Limits().Longer, stop))
            .ConfigureAwait(false);
        var records = await reading.ConfigureAwait(false);
        return new(
            records.PassedAt(state.Value is { } read ? DrillRecords.DatabaseOf(read) : null),
            records.Failures is [var failure, ..] ? failure.Finding : "no restore has been verified");
    }

    private static async Task<IReadOnlyList<JobMeasurement>> JobsAsync(DeploymentSession deployment, Deadline deadline)
    {
        var read = await deadline.AskAsync(null, "Reading the scheduled jobs", async stop =>
            (await ReadSchedules.OfAllAsync(deployment, stop).ConfigureAwait(false)).Jobs).ConfigureAwait(false);
        var jobs =
            from node in deployment.Nodes.All.Union([deployment.Nodes.Here])
            from host in ScheduledHost.On(deployment, node)
            from time in host.Jobs
            where time.Time is not null
            let found = read.Value?.FirstOrDefault(
                job => job.Job == time.Job && (host.IsManagement || job.Node == node.Name))
            select new JobMeasurement(JobPrograms.NameOf(time.Job), host.IsManagement ? Management : node.Name, found);
        return [.. jobs];
    }
}
