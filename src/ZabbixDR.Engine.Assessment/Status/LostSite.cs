namespace ZabbixDR.Engine.Status;

/// <summary>No node of a site answers.</summary>
internal static class LostSite
{
    private const string NewHostsOnly = "The command is for new hosts only.";

    public static ScenarioDraft? Judge(Situation now)
    {
        var state = now.State;

        // Where servers of several sites are left, only etcd has to be repaired.
        var isOnlyEtcdLost = state.Etcd.HasQuorum is false && now.Servers.DistinctBy(one => one.Node.Site).Count() > 1;
        if (now.LostSites.Count == 0 || isOnlyEtcdLost || state.Servers.Count == 0)
        {
            return null;
        }

        var scenario = now.Scenario($"Site {string.Join(", ", now.LostSites)} is lost", IfYouWait.NoRecovery, "") with
        {
            Scenario = FailureScenario.SiteLoss,
            Since = now.LastLifeOfSilent ?? now.LastWrite,
        };
        if (state.Etcd.HasQuorum is false)
        {
            return WithoutQuorum(now, scenario);
        }

        return state.Primary is null ? LostPrimary.Judge(now, scenario) : WhileServing(now, scenario);
    }

    private static ScenarioDraft? WithoutQuorum(Situation now, ScenarioDraft scenario)
    {
        var state = now.State;

        // With the members that are only stopped, etcd may have its quorum again.
        var present = state.Readings.Etcd.Count(
            one => state.Has(one.Name, NodeRole.Etcd) && !LostQuorum.IsDamaged(state.Node(one.Name)));
        if (present == 0 || present * 2 > (state.Etcd.Voters ?? state.Readings.Etcd.Count))
        {
            return null;
        }

        var candidate = state.Primary is { } primary ? FailoverCandidate.Of(state, primary, [primary]) : now.Candidate!;
        var lost = string.Join(", ", now.LostSites);
        var fenced = now.Silent.Where(node => !now.LostSites.Contains(node.Site))
            .Where(node => node.Node.Roles.Contains(NodeRole.Etcd)).Select(node => node.Name);
        scenario = scenario with
        {
            Scenario = FailureScenario.SiteLossWithoutQuorum,
            Title = $"{scenario.Title}, and etcd's quorum with it",
            Alone = LostQuorum.WhatPatroniDoes(now),
            Loses = candidate.Loss.Text,
        };
        var failover = scenario with
        {
            Decision = $"Power on site {lost} again, or make sure that it stays off: cut its power or its network.",
            Next = NextCommand.Failover(candidate, [.. now.LostSites, .. fenced, .. state.Etcd.UnknownMembers]),
            Note = LostPrimary.NoteOn(candidate),
        };
        scenario = LostPrimary.FirstOfAll(now, candidate, scenario)
            ?? (state.Primary is null ? LaterArchive.Recover(now, candidate.Next.Name, failover) : null) ?? failover;
        return StoppedServers.WithMeasuredWal(now, candidate, scenario);
    }

    private static ScenarioDraft WhileServing(Situation now, ScenarioDraft scenario)
    {
        var site = now.LostSites[0];
        var rebuild = NextCommand.Rebuild(now.State, [.. now.Silent.Where(node => node.Site == site)]);
        var title = $"{scenario.Title}; {now.State.Primary} is the primary";
        scenario = scenario with { Title = title, Loses = now.LossNow() };
        if (RepositoryRules.Unread(now.State).ToList() is [_, ..] unread)
        {
            var text = $"{RepositoryRules.Names(unread)} could not be read: see Test-DrReadiness archiver.*";
            scenario = scenario with { Evidence = (string[])[.. scenario.Evidence, text] };
        }

        if (now.State.Readings.OldEtcdCluster.Value is { } old && now.State.Node(old.Survivor).Site == site)
        {
            return SplitBrain.WithoutRepairedSite(now, old, scenario with { Next = rebuild, Note = NewHostsOnly });
        }

        return now.State.Etcd.IsOldMajorityAway
            ? scenario with
            {
                Alone = "the lost site does not recover by itself. Do not start its hosts as they are: without a "
                    + "network link to this site, their etcd has a majority, and Patroni promotes a second "
                    + "primary (split brain)",
                Decision = "Start its etcd hosts one at a time, and stop etcd on each before you start the next. "
                    + "Or replace its hosts.",
                Next = NextCommand.RepairQuorum([]),
                Note = $"On new hosts, run {rebuild} instead.",
            }
            : scenario with
            {
                Alone = "if the site's hosts come back, they rejoin by themselves within a few minutes",
                Decision = "Power on its hosts, or replace them.",
                Next = rebuild,
                Note = NewHostsOnly,
            };
    }
}
