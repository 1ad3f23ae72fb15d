using ZabbixDR.Engine.Backups.Keeping;
using ZabbixDR.Engine.Cluster;
using ZabbixDR.Engine.Observation;
using ZabbixDR.Engine.Observation.History;
using ZabbixDR.Engine.PgBackRest;
using ZabbixDR.Engine.PgBackRest.Info;
using ZabbixDR.Engine.PgBackRest.Keeping;
using ZabbixDR.Engine.PgBackRest.Wal;
using ZabbixDR.Engine.Runs.Locks;

namespace ZabbixDR.Engine.Backups;

/// <summary>
/// Removes a set with all sets that build on it, or the sets beyond the retention. A dry run of pgBackRest lists what
/// would be removed. Afterwards, info must miss exactly these sets.
/// </summary>
public sealed class ExpireBackups
{
    private readonly DeploymentSession _deployment;
    private readonly ExpireRequest _request;
    private readonly INode _node;
    private readonly IReadOnlyList<Expiry> _expiries;
    private readonly IReadOnlyList<string> _wal;

    private ExpireBackups(
        DeploymentSession deployment,
        ExpireRequest request,
        INode node,
        IReadOnlyList<Expiry> expiries,
        IReadOnlyList<string> wal,
        IReadOnlyList<PgBackRestBackup> before)
    {
        (_deployment, _request, _node, _expiries, _wal) = (deployment, request, node, expiries, wal);
        var going = Keys(expiries);
        Sets = [.. before.Where(set => going.Contains((set.Repository, set.Label)))];
    }

    private TimelinePath? PrimaryHistory { get; init; }

    /// <summary>The sets to remove, oldest first.</summary>
    public IReadOnlyList<PgBackRestBackup> Sets { get; }

    /// <summary>Whether there is anything to remove, be it only WAL.</summary>
    public bool IsNeeded => Sets.Count + _wal.Count > 0 || _expiries.Any(one => one.Plan?.ToAnnotate.Count > 0);

    /// <summary>The operation, as it is named in messages.</summary>
    public string Title => TitleOf(_deployment, _request);

    /// <summary>The commands, what they remove and what stays, for the question to the user.</summary>
    public string Text
    {
        get
        {
            var commands = _expiries.SelectMany(one => one.Commands(_deployment.PgBackRest.On(_node)))
                .Select(command => $"{_node.Name}: {command}").ToList();
            var effects = Sets.Select(Describe).Concat(_wal.Select(wal => $"  removes: {wal}")).Concat(Staying);

            // Several long commands would hide their effects.
            var lines = Staying.Count == 0 ? commands.Concat(effects) : effects.Prepend($"{Title}:").Concat(commands);
            return string.Join('\n', lines);
        }
    }

    /// <summary>The sets that stay in the repositories that keep backups, with the reasons.</summary>
    public IReadOnlyList<string> Staying => [.. _expiries.SelectMany(DescribeStaying)];

    /// <summary>Finds out what would be removed. Changes nothing.</summary>
    /// <exception cref="DrException">
    /// <c>BackupMissing</c>, <c>BackupAmbiguous</c>, <c>RepositoryUnnamed</c>, <c>LastFullBackup</c>,
    /// <c>SoundBackupsNeeded</c>, <c>BackupKept</c>, <c>KeepMarkUnreadable</c>, <c>LockHeld</c>, <c>RunHoldsNode</c>,
    /// <c>RetentionOutdated</c>; the failure to read the repositories; those of <see cref="PgBackRestErrors.From"/> and
    /// of <see cref="INode"/>.
    /// </exception>
    public static async Task<ExpireBackups> PrepareAsync(
        DeploymentSession deployment, ExpireRequest request, CancellationToken cancellation)
    {
        var limit = PgBackRestClient.Shorter(request.TimeLimit);
        var (node, content) = await ReadBackups.WithNodeAsync(deployment, request.Repository, limit, cancellation)
            .ConfigureAwait(false);
        if (node is null || content.Failures.Count > 0)
        {
            throw content.Failures[0];
        }

        if (request.Label is { } label)
        {
            request = request with { Repository = FindRemovable(node, content.Backups, label).Repository };
        }

        var hosts = deployment.Topology.PgBackRest!.Repositories
            .Select(repository => RepositoryHost.Of(deployment, repository)).Distinct();
        if (request.Repository is null && hosts.Count() > 1)
        {
            throw RepositoryUnnamed();
        }

        node = RepositoryHost.Of(deployment, request.Repository) ?? node;
        var tried = TitleOf(deployment, request);
        await RequireInService.RunAsync(deployment, tried, cancellation).ConfigureAwait(false);
        await SharedNode.DemandFreeAsync(node, tried, cancellation).ConfigureAwait(false);
        (await ConcurrentBackupCheck.ReadAsync(deployment, cancellation).ConfigureAwait(false)).RequireNone(tried);
        var expiries = await Expiry.PrepareAsync(deployment, node, request, content, cancellation)
            .ConfigureAwait(false);
        var cluster = await ReadClusterTimeline.RunAsync(deployment, cancellation).ConfigureAwait(false);
        var compared = await MissingFiles.TryAddAsync(deployment, cluster.Primary?.Node, content, cancellation)
            .ConfigureAwait(false);
        if (KeepValidSets.Why(compared.Backups, expiries) is { } why)
        {
            throw SoundBackupsNeeded(node, tried, why);
        }

        var wal = new List<string>();
        foreach (var expiry in expiries)
        {
            var report = expiry.Plan is null
                ? expiry.Report
                : await deployment.PgBackRest.TryExpireAsync(node, expiry.OfWal, cancellation).ConfigureAwait(false);
            wal.AddRange(report.Wal);
        }

        return new(deployment, request, node, expiries, wal, content.Backups)
        {
            PrimaryHistory = content.PrimaryHistory,
        };
    }

    /// <summary>Removes the sets, and verifies by info that exactly these are gone.</summary>
    /// <param name="messages">Receives pgBackRest's messages.</param>
    /// <param name="cancellation">Ends it. The next expiry completes what was begun.</param>
    /// <returns>The removed sets.</returns>
    /// <exception cref="DrException">
    /// <c>RunHoldsNode</c> and <c>ExpiryChanged</c>: nothing was removed. <c>ExpiryUnproven</c>; those of
    /// <see cref="PgBackRestErrors.From"/> and of <see cref="INode"/>.
    /// </exception>
    public async Task<IReadOnlyList<PgBackRestBackup>> RunAsync(
        ChangePermit permit, IProgress<OperationMessage>? messages, CancellationToken cancellation)
    {
        var client = _deployment.PgBackRest.AtMost(_request.TimeLimit);
        var changing = await _deployment.Nodes.ChangingAsync(_node, permit, cancellation).ConfigureAwait(false);
        var node = await SharedNode.OfAsync(changing, cancellation).ConfigureAwait(false);
        var before = await client.ReadAsync(node, _request.Repository, cancellation).ConfigureAwait(false);
        before = PrimaryHistory is null ? before : HistoryInService.With(before, PrimaryHistory, _deployment.Topology);
        var now = await Expiry.PrepareAsync(_deployment, node, _request, before, cancellation).ConfigureAwait(false);
        if (!Keys(now).SequenceEqual(Keys(_expiries)))
        {
            throw ExpiryChanged(Keys(now));
        }

        foreach (var expiry in now)
        {
            await expiry.RunAsync(client, node, messages, cancellation).ConfigureAwait(false);
        }

        await RecordKeptSets.RunAsync(_deployment, marked: null, permit, cancellation).ConfigureAwait(false);
        var after = await client.ReadAsync(node, _request.Repository, cancellation).ConfigureAwait(false);
        var gone = Keys(before).Except(Keys(after)).Order().ToList();
        return gone.SequenceEqual(Keys(now)) ? Sets : throw ExpiryUnproven(gone, after.Failures);
    }

    /// <summary>The error for a set of another stanza.</summary>
    /// <error>The backup set does not belong to the stanza of the deployment.</error>
    public static DrException StanzaDiffers(PgBackRestBackup set, string stanza, string action) => DrException.Of(
        DrErrorKind.InvalidInput,
        null,
        $"{action} the set {set.Label}",
        $"it belongs to the stanza {set.Stanza}, and the stanza of this deployment is {stanza}",
        "Connect to the deployment that the set belongs to.");

    // The set must be in one repository only, and that must keep another full set of the same database. An old kept
    // set does not replace a recent one, because the WAL after it is gone.
    private static PgBackRestBackup FindRemovable(INode node, IReadOnlyList<PgBackRestBackup> backups, string label)
    {
        var set = ReadBackups.Only(node, backups, label);
        var others = backups.Where(other => other.Label != label
            && other.Type == PgBackRestBackupType.Full
            && (set.IsOutsideHistory || !other.IsOutsideHistory)
            && (set.IsPastRetention || !other.IsPastRetention)
            && other.Repository == set.Repository
            && other.DatabaseId == set.DatabaseId);
        return set.Type != PgBackRestBackupType.Full || others.Any() ? set : throw LastFullBackup(node, set);
    }

    private static string TitleOf(DeploymentSession deployment, ExpireRequest request)
    {
        var stanza = deployment.PgBackRest.Stanza;
        return request.Label is { } label
            ? $"Removing the set {label} of stanza {stanza}"
            : $"Expiring the sets beyond the retention of stanza {stanza}";
    }

    private string Describe(PgBackRestBackup set)
    {
        var retention = _expiries.FirstOrDefault(one => one.Plan?.Repository == set.Repository)?.Request.Retention;
        var reason = (_request.Label, retention) switch
        {
            ({ } label, _) when set.Label != label => $": it depends on {label}",
            (_, not null) => $": it is beyond the retention of {retention.SetsText}, and not kept",
            _ => "",
        };
        return $"  removes: {set.Label}, {set.Type}, of {set.StoppedAt.UtcDateTime:u}, "
            + $"{ByteSize.ToText(set.RepositoryBackupSize)} in repository {set.Repository}{reason}";
    }

    private static IEnumerable<string> DescribeStaying(Expiry expiry)
    {
        if (expiry.Plan is not { } plan)
        {
            yield break;
        }

        foreach (var set in plan.Sets.Where(set => set.IsKept))
        {
            yield return $"  stays: {set.Label} in repository {plan.Repository}, {KeptSets.Text(set)}";
        }

        if (plan.Sets.Where(set => !set.IsKept).Except(plan.Expiring).ToList() is [var first, ..] others)
        {
            var sets = others.Count == 1 ? first.Label : $"{others.Count} sets from {first.Label} on";
            var limits = expiry.Request.Retention is { } retention ? $" of {retention.SetsText}" : "";
            yield return $"  stays: {sets} in repository {plan.Repository}, within the retention{limits}";
        }
    }

    private static List<(int Repository, string Label)> Keys(IEnumerable<Expiry> expiries) =>
        [.. expiries.SelectMany(one => one.Sets).Order()];

    private static IEnumerable<(int Repository, string Label)> Keys(StanzaContent content) =>
        content.Backups.Select(set => (set.Repository, set.Label));

    /// <error>The repositories are on different hosts, so expiry needs -Repository.</error>
    private static DrException RepositoryUnnamed() => DrException.Of(
        DrErrorKind.InvalidInput,
        null,
        "Expiring the sets beyond the retention",
        "the repositories are on different hosts, and a host expires only its own repositories",
        "Run the command once for each repository, with -Repository.");

    /// <error>The set is the only full backup of the database in its repository.</error>
    private static DrException LastFullBackup(INode node, PgBackRestBackup set) => DrException.Of(
        DrErrorKind.Busy,
        node.Name,
        $"Removing the set {set.Label} from repository {set.Repository}",
        "it is the only current full set of this database there; without it, the latest data could not be restored "
        + "from that repository",
        "Take another full backup first: Invoke-PgBackRestBackup Full.");

    /// <error>Nothing was removed, to keep the intact backup sets.</error>
    private static DrException SoundBackupsNeeded(INode node, string tried, string why) => DrException.Refusal(
        DrErrorKind.Busy,
        node.Name,
        tried,
        why,
        "Repair the damaged relations (Get-PgBackRestBackup -Label lists the files). "
        + "Then take a full backup: Invoke-PgBackRestBackup Full.");

    /// <error>The sets to remove changed after the confirmation.</error>
    private DrException ExpiryChanged(List<(int, string)> now) => DrException.Refusal(
        DrErrorKind.Busy,
        _node.Name,
        Title,
        $"the sets to remove changed after the confirmation (now: {Named(now)})",
        "Another process is using the repository. Try again.");

    /// <error>It could not be verified that pgBackRest removed exactly the listed sets.</error>
    private DrException ExpiryUnproven(List<(int, string)> gone, IReadOnlyList<DrException> failures) =>
        DrException.Of(
            DrErrorKind.InvalidData,
            _node.Name,
            Title,
            failures.Count > 0
                ? $"not everything could be read afterwards: {failures[0].Message}"
                : $"pgBackRest should have removed {Named(Keys(_expiries))}, "
                + $"but pgbackrest info shows that it removed {Named(gone)}",
            "Check the repositories with Get-PgBackRestBackup and Test-PgBackRestRepository.");

    private static string Named(IReadOnlyList<(int Repository, string Label)> sets) => sets.Count == 0
        ? "no set"
        : string.Join(", ", sets.Select(set => $"{set.Label} in repository {set.Repository}"));
}
