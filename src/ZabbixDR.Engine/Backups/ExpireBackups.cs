using ZabbixDR.Engine.Deployment;
using ZabbixDR.Engine.Nodes;
using ZabbixDR.Engine.PgBackRest;
using ZabbixDR.Engine.PgBackRest.Info;
using ZabbixDR.Engine.PgBackRest.Output;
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
    private readonly ExpireReport _report;
    private readonly ChangingCommand _command;

    private ExpireBackups(
        DeploymentSession deployment,
        ExpireRequest request,
        INode node,
        ExpireReport report,
        IReadOnlyList<PgBackRestBackup> before)
    {
        _deployment = deployment;
        _request = request;
        _node = node;
        _report = report;
        _command = deployment.PgBackRest.ExpireCommand(node, request);
        Sets = [.. before.Where(set => report.Sets.Contains((set.Repository, set.Label)))];
    }

    /// <summary>The sets to remove, oldest first.</summary>
    public IReadOnlyList<PgBackRestBackup> Sets { get; }

    /// <summary>Whether there is anything to remove, be it only WAL.</summary>
    public bool IsNeeded => Sets.Count + _report.Wal.Count > 0;

    /// <summary>The operation, as it is named in messages.</summary>
    public string Title => TitleOf(_deployment, _request);

    /// <summary>The command and what it removes, for the question to the user.</summary>
    public string Text => string.Join(
        '\n',
        new[] { $"{_node.Name}: {_command}" }
            .Concat(Sets.Select(Describe))
            .Concat(_report.Wal.Select(wal => $"  removes: {wal}")));

    /// <summary>Finds out what would be removed. Changes nothing.</summary>
    /// <exception cref="DrException">
    /// <c>BackupMissing</c>, <c>BackupAmbiguous</c>, <c>RepositoryUnnamed</c>, <c>LastFullBackup</c>,
    /// <c>SoundBackupsNeeded</c>, <c>LockHeld</c>, <c>RunHoldsNode</c>; the failure to read the repositories; those of
    /// <see cref="PgBackRestErrors.From"/> and of <see cref="INode"/>.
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
        await SharedNode.DemandFreeAsync(node, tried, cancellation).ConfigureAwait(false);
        (await ConcurrentBackupCheck.ReadAsync(deployment, cancellation).ConfigureAwait(false)).RequireNone(tried);
        var report = await deployment.PgBackRest.TryExpireAsync(node, request, cancellation).ConfigureAwait(false);
        return KeepSoundSets.Why(content.Backups, report.Sets, isNamed: request.Label is not null) is { } why
            ? throw SoundBackupsNeeded(node, tried, why)
            : new ExpireBackups(deployment, request, node, report, content.Backups);
    }

    /// <summary>Removes the sets, and verifies by info that exactly these are gone.</summary>
    /// <param name="permit">The user's consent.</param>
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
        var now = await client.TryExpireAsync(node, _request, cancellation).ConfigureAwait(false);
        if (!now.Sets.SequenceEqual(_report.Sets))
        {
            throw ExpiryChanged(now);
        }

        var before = await client.ReadAsync(node, _request.Repository, cancellation).ConfigureAwait(false);
        await client.WorkOn(node).ExpireAsync(_request, messages, cancellation).ConfigureAwait(false);
        var after = await client.ReadAsync(node, _request.Repository, cancellation).ConfigureAwait(false);
        var gone = Keys(before).Except(Keys(after)).Order().ToList();
        return gone.SequenceEqual(_report.Sets) ? Sets : throw ExpiryUnproven(gone, after.Failures);
    }

    /// <summary>The error for a set of another stanza.</summary>
    /// <error>The backup set belongs to another stanza than that of the deployment.</error>
    public static DrException StanzaDiffers(PgBackRestBackup set, string stanza) => DrException.Of(
        DrErrorKind.InvalidInput,
        null,
        $"Removing the set {set.Label}",
        $"it belongs to the stanza {set.Stanza}, and the stanza of this deployment is {stanza}",
        "Connect to the deployment that the set belongs to.");

    // The set must be in one repository only, and that must keep another full set of the same database.
    private static PgBackRestBackup FindRemovable(INode node, IReadOnlyList<PgBackRestBackup> backups, string label)
    {
        var found = backups.Where(set => set.Label == label).ToList();
        var set = found switch
        {
            [] => throw ReadBackups.BackupMissing(node.Name, label),
            [var only] => only,
            _ => throw BackupAmbiguous(label, found),
        };
        var others = backups.Where(other => other.Label != label
            && other.Type == PgBackRestBackupType.Full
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
        var reason = _request.Label is { } label && set.Label != label ? $": it builds on {label}" : "";
        return $"  removes: {set.Label}, {set.Type}, of {set.StoppedAt.UtcDateTime:u}, "
            + $"{ByteSize.ToText(set.RepositoryBackupSize)} in repository {set.Repository}{reason}";
    }

    private static IEnumerable<(int Repository, string Label)> Keys(StanzaContent content) =>
        content.Backups.Select(set => (set.Repository, set.Label));

    /// <error>Several repositories have a backup set with this label.</error>
    private static DrException BackupAmbiguous(string label, IReadOnlyList<PgBackRestBackup> found) => DrException.Of(
        DrErrorKind.InvalidData,
        null,
        $"Looking for the set {label}",
        $"repositories {string.Join(" and ", found.Select(set => set.Repository))} each have a set with this label",
        "Name the repository with -Repository.");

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
        "it is the only full set of this database there; without it, nothing could be restored from that repository",
        "Take another full backup first: Invoke-PgBackRestBackup Full.");

    /// <error>Nothing was removed, to keep the backup sets without page errors.</error>
    private static DrException SoundBackupsNeeded(INode node, string tried, string why) => DrException.Of(
        DrErrorKind.Busy,
        node.Name,
        tried,
        $"{why}; nothing was removed",
        "Repair the damaged relations (Get-PgBackRestBackup -Label lists the files). "
        + "Then take a full backup without page errors: Invoke-PgBackRestBackup Full.");

    /// <error>The sets to remove changed after the confirmation.</error>
    private DrException ExpiryChanged(ExpireReport now) => DrException.Of(
        DrErrorKind.Busy,
        _node.Name,
        Title,
        $"the sets to remove changed after the confirmation (now: {Named(now.Sets)}); nothing was removed",
        "Another process is working on the repository. Try again.");

    /// <error>It could not be verified that pgBackRest removed exactly the listed sets.</error>
    private DrException ExpiryUnproven(List<(int, string)> gone, IReadOnlyList<DrException> failures) =>
        DrException.Of(
            DrErrorKind.InvalidData,
            _node.Name,
            Title,
            failures.Count > 0
                ? $"not everything could be read afterwards: {failures[0].Message}"
                : $"pgBackRest should have removed {Named(_report.Sets)}, and by info it removed {Named(gone)}",
            "Check the repositories with Get-PgBackRestBackup and Test-PgBackRestRepository.");

    private static string Named(IReadOnlyList<(int Repository, string Label)> sets) => sets.Count == 0
        ? "no set"
        : string.Join(", ", sets.Select(set => $"{set.Label} in repository {set.Repository}"));
}
