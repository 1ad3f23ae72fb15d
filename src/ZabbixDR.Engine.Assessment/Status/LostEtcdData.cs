using ZabbixDR.Engine.Recovery.EtcdRestore;

namespace ZabbixDR.Engine.Status;

/// <summary>etcd works, but lacks Patroni's user or keys. Patroni's own answers may not show that yet.</summary>
internal static class LostEtcdData
{
    // If etcd accepts one member, the fault is in the file of the other, and no restore cures it.
    public static ScenarioDraft? LoginRefused(Situation now)
    {
        var settings = now.Servers.Select(server => server.Settings.Value).OfType<MemberSettings>();
        string?[] refusals = [.. settings.Select(own => own.EtcdRefusal)];
        if (refusals.Length == 0 || refusals.Contains(null))
        {
            return null;
        }

        // The file of a server that was not read may have the right login.
        var isCertain = refusals.Length == now.State.Servers.Count;
        var restore = NextCommand.RestoreEtcd;
        var title = now.State.Primary is null
            ? "The database has no primary: etcd refuses Patroni's login"
            : "etcd refuses Patroni's login";
        var alone = "no automatic recovery: Patroni can neither fail over nor restart";
        return WithLeader(now, now.Scenario(title, alone, now.LossOfRepair) with
        {
            Cause = Causes.Join(refusals),
            Decision = "If the login was changed on purpose, correct etcd3 in Patroni's configuration, and reload "
                + "Patroni. Otherwise restore etcd's users from a snapshot"
                + (isCertain ? "." : $" ({restore}). Not every server's login could be tried, so etcd may be intact."),
            Next = isCertain ? restore : NextCommand.Readiness("patroni.connections"),
            Note = "Do not restart Patroni, and take no new snapshot first: it would have the same fault.",
        });
    }

    /// <summary>Adds the server that a restore of etcd makes the primary, if the servers' files decide that.</summary>
    public static ScenarioDraft WithLeader(Situation now, ScenarioDraft scenario)
    {
        if (RestoreLeader.ByFiles(now.State) is not { } leader)
        {
            return scenario;
        }

        var unseen = $"not known: {string.Join(", ", now.SilentServers)} may have newer data";
        scenario = scenario with
        {
            Loses = now.SilentServers is [] ? leader.Loses ?? $"nothing: {leader.Name} has the newest data" : unseen,
            Evidence = [.. scenario.Evidence, .. now.State.Leftovers.Servers.Select(NewestData.Describe)],
        };
        return leader.Doubt is null || scenario.Next != NextCommand.RestoreEtcd ? scenario : scenario with
        {
            Decision = $"{scenario.Decision} {StoppedServers.ChooseData(leader.Doubt, leader.Name)}".TrimStart(),
            Next = NextCommand.RestoreEtcd.With("Leader", leader.Name),
        };
    }

    // The leader writes a missing key again in its next loop (ha.py, _run_cycle), unless etcd refuses that.
    public static ScenarioDraft? KeysMissing(Situation now) =>
        now.State is { Primary: not null, Etcd.HasQuorum: true, Keys: { SystemIdentifier: null } }
            ? now.Scenario("etcd lacks Patroni's initialize key", "Patroni tries to write the key", now.LossNow()) with
            {
                Decision = "If this persists, check patroni.namespace in the topology, and the privileges of Patroni's "
                    + "user in etcd.",
                Next = NextCommand.TestTopology,
                Note = "Restore-EtcdSnapshot -Fresh brings back lost users and keys.",
            }
            : null;
}
