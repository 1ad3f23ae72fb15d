using ZabbixDR.Engine.Backups.Archiving;
using ZabbixDR.Engine.Observation;

namespace ZabbixDR.Engine.Status;

/// <summary>What a loss does to the repositories, and what that does to the database.</summary>
/// <param name="state">The state before the loss.</param>
/// <param name="isLeft">Whether a node is left.</param>
/// <param name="lostSite">The site that is lost or cut off; null if only one node is lost.</param>
internal sealed class StorageOutcome(DeploymentState state, Func<string, bool> isLeft, string? lostSite)
{
    private readonly ILookup<bool?, RepositorySettings> _outlive = RepositoryRules.In(state.Topology)
        .ToLookup(one => RepositoryRules.Outlives(state.Topology, one, isLeft, lostSite));

    /// <summary>A sentence on the repositories that are lost too; empty if none is known to be.</summary>
    public string Text => (_outlive[false].Any(), _outlive.Count) switch
    {
        (false, _) => "",
        (_, 1) => "All backups are out of reach, and no WAL is archived.",
        _ => $"WAL accumulates, since {RepositoryRules.Names(_outlive[false])} is out of reach.",
    };

    /// <summary>Counts the wait for the archive into the promotion of a standby.</summary>
    /// <param name="promoted">The outcome if the archive answers.</param>
    /// <param name="failover">The command that gets past a dead repository.</param>
    public Outcome OfPromotion(Outcome promoted, string failover)
    {
        var next = promoted.Primary!;
        var isSilent = DescribeStatus.BackupFailure(state)?.Kind is DrErrorKind.Timeout or DrErrorKind.Unreachable;
        var doubtful = _outlive[null].Union(isSilent ? RepositoryRules.Unread(state) : []).ToList();
        var dead = _outlive[false].Union(doubtful).ToList();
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

        if (_outlive[false].Any())
        {
            var lost = RepositoryRules.Names(_outlive[false]);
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
            Command = "Enable-PgWalArchiving",
        };
    }
}
