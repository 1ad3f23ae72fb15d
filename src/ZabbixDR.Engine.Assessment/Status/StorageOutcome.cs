using ZabbixDR.Engine.Backups.Archiving;

namespace ZabbixDR.Engine.Status;

/// <summary>What a loss does to the repositories, and what that does to the database.</summary>
/// <param name="state">The state before the loss.</param>
/// <param name="isLeft">Whether a node is left.</param>
/// <param name="lostSite">The site that is lost or cut off; null if only one node is lost.</param>
internal sealed class StorageOutcome(DeploymentState state, Func<string, bool> isLeft, string? lostSite)
{
    /// <summary>Warn if all backups are out of reach too, or may be.</summary>
    public CheckStatus Status =>
        Doubts().Any() || (Lost.Count > 0 && Surviving.Count == 0) ? CheckStatus.Warn : CheckStatus.Pass;

    /// <summary>Sentences on the repositories that are lost too, or may be; empty if there is none.</summary>
    public string Text => string.Join(' ', Doubts().Prepend(OutOfReach).Where(text => text.Length > 0));

    public string OutOfReach => Lost.Count switch
    {
        0 => "",
        var lost when lost == All.Count => "All backups are unreachable, and no WAL is archived.",
        _ => $"WAL accumulates, since {RepositoryRules.Names(Lost)} is unreachable.",
    };

    private IReadOnlyList<RepositorySettings> All => RepositoryRules.In(state.Topology);

    private List<RepositorySettings> Lost => Shared(RepositoryFate.Lost);

    private List<RepositorySettings> Surviving => Shared(RepositoryFate.Survives);

    private List<RepositorySettings> WithoutSite => Shared(RepositoryFate.Unknown);

    /// <summary>Counts the wait for the archive into the promotion of a standby.</summary>
    /// <param name="promoted">The outcome if the archive answers.</param>
    /// <param name="failover">The command that gets past a dead repository.</param>
    public Outcome OfPromotion(Outcome promoted, Advice failover)
    {
        var next = promoted.Primary!;
        var isSilent = DescribeStatus.BackupFailure(state)?.Kind is DrErrorKind.Timeout or DrErrorKind.Unreachable;
        var doubtful = WithoutSite.Union(isSilent ? RepositoryRules.Unread(state) : []).ToList();
        var dead = Lost.Union(doubtful).ToList();
        if (dead.Count == 0 || next.Facts.Value is not { RestoreCommand: [_, ..] command })
        {
            return promoted;
        }

        if (!RestoreCommand.CanHang(command))
        {
            var wait = RestoreCommand.TimeLimit * dead.Count;
            var text = $"{promoted.Text} It may wait {Ages.Text(wait)} longer for {RepositoryRules.Names(dead)}.";
            return promoted with { Text = text, Outage = promoted.Outage + wait };
        }

        if (Lost.Count > 0)
        {
            var lost = RepositoryRules.Names(Lost);
            return Outcome.Down($"{next} is not promoted: its restore_command waits for {lost}.", failover) with
            {
                LossBytes = promoted.LossBytes,
            };
        }

        var why = isSilent ? "which does not answer now" : "and the topology does not say at which site that is "
            + "located";
        return promoted with
        {
            Status = CheckStatus.Warn,
            Text = $"{promoted.Text} But its promotion needs {RepositoryRules.Names(doubtful)}, {why}.",
            Command = new CmdletCall("Enable-PgWalArchiving"),
        };
    }

    private IEnumerable<string> Doubts()
    {
        foreach (var repository in All)
        {
            if (RepositorySharing.Holder(state, repository) is { } holder && !isLeft(holder))
            {
                yield return $"Repository {repository.Number} loses its backups: only the disk of {holder} has them.";
            }
        }

        if (WithoutSite.Count > 0 && Surviving.Count == 0)
        {
            var names = RepositoryRules.Names(WithoutSite);
            yield return $"The backups may be unreachable too: the topology gives {names} no site.";
        }
    }

    // A repository on each server's own disk still answers on those that are left, so no promotion waits for it.
    private List<RepositorySettings> Shared(RepositoryFate fate) =>
    [
        .. All.Where(one => RepositorySharing.Holder(state, one) is null
            && RepositoryRules.FateOf(state.Topology, one, isLeft, lostSite) == fate),
    ];
}
