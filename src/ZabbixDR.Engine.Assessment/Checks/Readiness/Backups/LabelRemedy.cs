using ZabbixDR.Engine.PgBackRest;
using ZabbixDR.Engine.PgBackRest.Info;
using ZabbixDR.Engine.PgBackRest.Keeping;

namespace ZabbixDR.Engine.Checks.Readiness.Backups;

/// <summary>The remedy for a backup label in the future, in readiness and in the scenario.</summary>
internal sealed class LabelRemedy(DeploymentState state, FutureLabel label)
{
    private const int MostFiles = 3;

    /// <summary>
    /// Whether the user's own jobs write labels in local time, and so keep working. That is only a warning, unless it
    /// stops ZabbixDR's full backups.
    /// </summary>
    public bool IsMinor =>
        label.IsOfTimeZone && (!label.BlocksFull || state.Topology.Postgres?.MonitorUser is not null);

    /// <summary>The cmdlet to run; null if a history file must be removed, or if only waiting helps.</summary>
    public CmdletCall? Cmdlet => label switch
    {
        { BlocksFull: false, IsOfTimeZone: false } =>
            new CmdletCall("Invoke-PgBackRestBackup").With("Type", "Full").With("Repository", label.Repository),
        { Set: { IsKept: false } set, IsOfTimeZone: false, HasEarlierSet: true } =>
            new CmdletCall("Remove-PgBackRestBackup").With("Label", set.Label).With("Repository", label.Repository),
        _ => null,
    };

    /// <summary>The removal of the newest history file, once no set has a label in the future.</summary>
    public (string Node, string User, IReadOnlyList<string> Words)? Removal
    {
        get
        {
            var (topology, settings) = (state.Topology, state.Topology.PgBackRest!);
            var host = settings.Repositories.FirstOrDefault(one => one.Number == label.Repository)?.Host;
            if (label is not { Set: null, HistoryFiles: [.., var newest] }
                || (host ?? state.Primary?.Name) is not { } name)
            {
                return null;
            }

            var client = new PgBackRestClient(settings, topology.Postgres!.User);
            var user = client.UserOn(topology.Nodes.First(node => node.Name == name));
            return (name, user, client.RemoveByHand(label.Repository, newest));
        }
    }

    public string Decision => label switch
    {
        { IsOfTimeZone: true } =>
            $"Wait until {label.UntilText}, and keep the set: only its label is in local time. ZabbixDR runs "
            + "pgBackRest in UTC. Set TZ=UTC for your own pgbackrest commands and cron jobs too.",
        { BlocksFull: false } => $"Wait until {label.UntilText}, or take a full backup for later backups to build on.",
        { Set: { } set, HasEarlierSet: false } =>
            $"Keep {set.Label}: no earlier full backup is known to reach as far. Wait until {label.UntilText}. If that "
            + "is too long, specify new storage in the topology file, connect again, and run "
            + "Install-PgBackRestConfiguration.",
        { Set: { IsKept: true } set } =>
            $"Wait until {label.UntilText}. Remove-PgBackRestBackup refuses {set.Label}, because it is "
            + $"{KeptSets.Text(set)}.",
        { Set: { } set } =>
            $"Wait until {label.UntilText}, or remove {set.Label} and the sets that depend on it. An earlier full "
            + $"backup remains. Then {Files} must be removed too.",
        _ => $"Wait until {label.UntilText}, or remove {Files}. No recovery needs the history of a removed set.",
    };

    /// <summary>The decision with its first command.</summary>
    public string Text => (Cmdlet, Removal) switch
    {
        ({ } cmdlet, _) => $"{Decision} Run {cmdlet}, and check again.",
        (_, var (node, user, words)) => $"{Decision} Run as {user} on {node}: {ShellQuoting.Quote(words)}",
        _ => Decision,
    };

    private string Files =>
        label.HistoryFiles is [] ? "its manifest in backup.history" : NameList.Of(label.HistoryFiles, MostFiles);
}
