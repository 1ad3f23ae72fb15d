using ZabbixDR.Engine.PgBackRest;
using ZabbixDR.Engine.PgBackRest.Keeping;
using ZabbixDR.Engine.PgBackRest.Repository;
using ZabbixDR.Engine.PgBackRest.Wal;
using ZabbixDR.Engine.Runs.Locks;

namespace ZabbixDR.Engine.Backups.Keeping;

/// <summary>
/// Sets or removes the mark that protects a set from expiry. pgBackRest runs where the backups do, so that its lock
/// keeps a backup from overwriting the mark.
/// </summary>
public sealed class ProtectBackup
{
    private readonly DeploymentSession _deployment;
    private readonly PgBackRestClient _client;
    private readonly INode _node;
    private KeepMark? _mark;

    private ProtectBackup(DeploymentSession deployment, PgBackRestClient client, INode node, PgBackRestBackup set) =>
        (_deployment, _client, _node, Set) = (deployment, client, node, set);

    /// <summary>The set, as it was found.</summary>
    public PgBackRestBackup Set { get; }

    /// <summary>The set and its repository, for the confirmation prompt.</summary>
    public string Target => $"{Set.Label} in repository {Set.Repository}";

    /// <summary>The change, for the confirmation prompt.</summary>
    public string Action => _mark is null
        ? $"Remove the protection, so that the retention applies to the set again{Was}"
        : $"Protect the set {_mark.Period}{(_mark.Reason is { } reason ? $": {SafeText.Of(reason)}" : "")}";

    /// <summary>Whether the mark has to be changed.</summary>
    public bool IsNeeded => _mark is null ? Set.Annotations.ContainsKey(KeepMark.Key) : _mark != KeepMark.Of(Set);

    private string Was => Set.IsKept ? $". It is now {KeptSets.Text(Set)}" : "";

    /// <summary>Finds the set, with the intention to remove its mark. Changes nothing.</summary>
    /// <param name="label">The set's label.</param>
    /// <param name="repository">The repository's number; null for the one that has the set.</param>
    /// <param name="timeLimit">The longest time for one command of pgBackRest.</param>
    /// <exception cref="DrException">
    /// <c>BackupMissing</c>, <c>BackupAmbiguous</c>, <c>LockHeld</c>, <c>RunHoldsNode</c>, and the failure to read the
    /// repositories.
    /// </exception>
    public static async Task<ProtectBackup> FindAsync(
        DeploymentSession deployment, string label, int? repository, TimeSpan timeLimit, CancellationToken cancellation)
    {
        var (node, content) = await ReadBackups.WithNodeAsync(deployment, repository, timeLimit, cancellation)
            .ConfigureAwait(false);
        if (node is null || content.Failures.Count > 0)
        {
            throw content.Failures[0];
        }

        var set = ReadBackups.Only(node, content.Backups, label);

        // Before 2.59.2, annotate cannot read an encrypted repository through its host.
        node = RepositoryHost.Of(deployment, set.Repository) ?? node;
        var tried = $"Changing the mark of {label}";
        await SharedNode.DemandFreeAsync(node, tried, cancellation).ConfigureAwait(false);
        (await ConcurrentBackupCheck.ReadAsync(deployment, cancellation).ConfigureAwait(false)).RequireNone(tried);
        return new ProtectBackup(deployment, deployment.PgBackRest.Within(timeLimit), node, set);
    }

    /// <summary>Checks that the set can be protected, and makes that the change. Changes nothing.</summary>
    /// <param name="mark">The mark. Without a reason, that of an earlier mark stays.</param>
    /// <param name="force">True to replace a mark that lasts longer.</param>
    /// <returns>Warnings.</returns>
    /// <exception cref="DrException">
    /// <c>ProtectedBackupDamaged</c>, <c>ProtectionLonger</c>, <c>KeepingNotConfigured</c>,
    /// <c>RetentionGuardMissing</c>; <c>BackupUnproven</c> if the set's own WAL is missing.
    /// </exception>
    public async Task<IReadOnlyList<string>> ProtectAsync(KeepMark mark, bool force, CancellationToken cancellation)
    {
        ArgumentNullException.ThrowIfNull(mark);
        var repository = RepositoryHost.Demand(_deployment.Topology, Set.Repository);
        var warnings = await RetentionGuard.RequireAsync(_deployment, repository, cancellation).ConfigureAwait(false);
        if (Set.IsDamaged)
        {
            throw KeepErrors.ProtectedBackupDamaged(Set);
        }

        var old = KeepMark.Of(Set);
        if (!force && old is not null && mark.Until < (old.Until ?? DateTimeOffset.MaxValue))
        {
            throw KeepErrors.ProtectionLonger(Set, old);
        }

        await BackupWal.RequireAsync(new RepositoryReader(_client.On(_node), _node), _node.Name, Set, cancellation)
            .ConfigureAwait(false);
        _mark = mark with { Reason = mark.Reason ?? KeepMark.ReasonOf(Set) };
        return warnings;
    }

    /// <summary>Changes the mark, and reads it back.</summary>
    /// <returns>The set as it is now.</returns>
    /// <exception cref="DrException">
    /// <c>LockHeld</c>, <c>RunHoldsNode</c>, <c>KeepMarkUnproven</c>, and those of <see cref="INode"/>.
    /// </exception>
    public async Task<PgBackRestBackup> RunAsync(ChangePermit permit, CancellationToken cancellation)
    {
        var changing = await _deployment.Nodes.ChangingAsync(_node, permit, cancellation).ConfigureAwait(false);
        var node = await SharedNode.OfAsync(changing, cancellation).ConfigureAwait(false);
        await _client.WorkOn(node).AnnotateAsync(Set, _mark?.Annotations ?? KeepMark.Removal, cancellation)
            .ConfigureAwait(false);
        var content = await _client.ReadAsync(node, Set.Repository, cancellation).ConfigureAwait(false);
        var now = content.Failures is [var failure, ..]
            ? throw failure
            : ReadBackups.Only(node, content.Backups, Set.Label);
        var isDone = _mark is null ? !now.Annotations.ContainsKey(KeepMark.Key) : KeepMark.Of(now) == _mark;
        return isDone ? now : throw KeepErrors.KeepMarkUnproven(_node.Name, Set);
    }

    /// <summary>Says what becomes of a set that has no mark; null if it simply expires in its turn.</summary>
    public static string? Fate(PgBackRestBackup set)
    {
        ArgumentNullException.ThrowIfNull(set);
        return set switch
        {
            { IsKept: true } => $"{set.Label} is still {KeptSets.Text(set)}.",
            { IsPastRetention: true } => $"{set.Label} is past the retention, so the next backup removes it.",
            _ => null,
        };
    }
}
