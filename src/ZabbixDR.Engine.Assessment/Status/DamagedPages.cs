using ZabbixDR.Engine.Observation.Diagnosis;

namespace ZabbixDR.Engine.Status;

/// <summary>
/// A server has pages with a wrong checksum, or has lost a file. Replication copies only WAL, so the others may not.
/// </summary>
internal static class DamagedPages
{
    public static ScenarioDraft? Evaluate(Situation now)
    {
        var state = now.State;
        var damaged = state.Servers.OrderByDescending(one => one == state.Primary)
            .FirstOrDefault(one => PageDamage.IsOn(state, one));
        if (damaged is null || state.Primary is null)
        {
            return null;
        }

        var hasStandbys = state.Topology.Layout().HasPatroni;
        var role = damaged == state.Primary ? "the primary " : "the standby ";
        var title = $"PostgreSQL on {(hasStandbys ? role : "")}{damaged} has {PageDamage.KindOn(state, damaged)}";
        var scenario = now.Scenario(title, IfYouWait.NoRecovery, "nothing") with
        {
            Cause = PageDamage.Describe(state, damaged),
        };
        if (damaged != state.Primary)
        {
            return LostStandby.Rebuild(now, damaged, scenario);
        }

        const string Repaired = "A damaged index needs only REINDEX. After any repair, take a full backup.";
        const string Unnoticed = "Without checksums, a backup may have the damage too. If it is still there after the "
            + "recovery, name an older set with -BackupSet.";
        return PageDamage.FindUndamaged(state) is { } standby
            ? scenario with
            {
                Decision = $"Check the storage of {damaged}, and that those tables can be read on {standby}.",
                Next = new CmdletCall("Invoke-PatroniSwitchover").On(state.MemberName(standby)),
                Note = $"Then take a full backup, and rebuild {damaged} with Reset-PatroniMember. {Repaired}",
            }
            : scenario with
            {
                Scenario = FailureScenario.DatabaseCorruption,
                Loses = "nothing that is archived",
                Decision = $"Check the storage of {damaged}. "
                    + (hasStandbys ? "No undamaged standby is replicating, and the" : "The")
                    + " service is down during the recovery.",
                Next = NextCommand.RecoverLatest(damaged.Name, now.Fenced),
                Note = damaged.HasInvalidPage ? $"{Unnoticed} {Repaired}" : Repaired,
            };
    }
}
