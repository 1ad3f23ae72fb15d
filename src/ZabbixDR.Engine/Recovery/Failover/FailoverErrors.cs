using ZabbixDR.Engine.Observation;
using ZabbixDR.Engine.Patroni.Promotion;
using ZabbixDR.Engine.Recovery.Steps.Patroni;

namespace ZabbixDR.Engine.Recovery.Failover;

/// <summary>The errors of planning a failover. Nothing was changed then.</summary>
internal static class FailoverErrors
{
    /// <error>No PostgreSQL node answers at the site that should take over.</error>
    public static DrException SiteHasNoServer(string site, IEnumerable<string> servers) => DrException.Refusal(
        DrErrorKind.Unreachable,
        null,
        Tried(site),
        $"no PostgreSQL node of this site answers ({string.Join("; ", servers)})",
        "Get-DrNode shows which nodes answer.");

    /// <error>PostgreSQL at another site accepts writes, so there is nothing to fail over.</error>
    public static DrException SiteNotLost(string site, DrTopologyNode other) => DrException.Refusal(
        DrErrorKind.Precondition,
        other.Name,
        Tried(site),
        $"site {other.Site} is not lost: PostgreSQL there accepts writes",
        "To move the service while both sites are healthy, use Invoke-PatroniSwitchover.")
        .Advising(RepairCmdlets.Switchover);

    /// <error>During a failover, a server of another site came back or was promoted, and is the primary.</error>
    public static DrException OtherServerLeads(string node, string candidate) => DrException.Of(
        DrErrorKind.Precondition,
        null,
        $"Waiting for the promotion of {candidate}",
        $"{node} is running, and is the primary",
        $"To leave the service there, abandon the run with {RunCommands.Abandon(null)}, and follow Get-DrScenario. "
            + $"To move it, run patronictl switchover --candidate {candidate}, and resume the run.");

    /// <error>etcd has no quorum, and a server at another site still answers.</error>
    public static DrException SiteStillAnswers(string site, DrTopologyNode other) => DrException.Refusal(
        DrErrorKind.Precondition,
        other.Name,
        Tried(site),
        "etcd has no quorum, but this server of another site answers. It could become the primary instead",
        "If only etcd is lost, use Repair-EtcdQuorum: Patroni then chooses the right server. "
            + $"Otherwise power off that host, and confirm it with -Fenced {other.Site}.");

    /// <error>The standby may lack commits. Its promotion needs -Force.</error>
    public static DrException SurvivorMayLackCommits(string site, string why, string loss) => DrException.Refusal(
        DrErrorKind.Precondition,
        null,
        Tried(site),
        $"{why}. A promotion would lose {loss}",
        "If a server with all commits can be started again, start it. "
            + "If not, accept the loss with -Force.");

    /// <error>A tag keeps Patroni from promoting the standby. Its promotion needs -Force.</error>
    public static DrException SurvivorBarred(
        string site, FailoverCandidate to, PromotionObstacle bar) => DrException.Refusal(
        DrErrorKind.Precondition,
        to.Next.Name,
        Tried(site),
        $"Patroni does not promote it: {bar.Reason}. A promotion would lose {to.Loss.InSentence}",
        $"{bar.Remedy} Or promote it despite the tag, with -Force.");

    /// <error>Patroni cannot promote the standby.</error>
    public static DrException SurvivorUnfit(string site, string server, PromotionObstacle fault) => DrException.Refusal(
        DrErrorKind.Precondition,
        server,
        Tried(site),
        $"Patroni cannot promote it: {fault.Reason}",
        fault.Remedy);

    /// <error>Patroni is paused, and a server that does not answer is not in -Fenced.</error>
    public static DrException PausedServerNotFenced(string site, string server) => DrException.Refusal(
        DrErrorKind.Precondition,
        server,
        Tried(site),
        "it does not answer, and Patroni is paused. A paused primary that is only cut off keeps accepting writes",
        $"Make sure that it stays off, and confirm this with -Fenced {server}.");

    /// <error>Patroni did not promote a server in time.</error>
    public static DrException SurvivorNotPromoted(string servers, TimeSpan waited) => DrException.Of(
        DrErrorKind.Precondition,
        null,
        "Waiting for a new primary",
        $"there has been no leader for {waited.TotalSeconds:0} s, and Patroni has promoted none of {servers}",
        $"If they may lack commits, abandon this run with {RunCommands.Abandon(null)}. "
            + "Get-DrScenario then shows what would be lost, "
            + $"and the command with -Force. {WaitForPatroniLeader.WhyNoLeader}");

    public static string Tried(string site) => $"Planning the failover to site {site}";

    /// <error>A jump host does not answer, and the server behind it may still be the primary.</error>
    public static DrException PrimaryBehindJumpHost(string site, string server, string reason) => DrException.Refusal(
        DrErrorKind.Precondition,
        server,
        Tried(site),
        $"{server} may still accept writes. {reason}",
        "Get access to it first, or power it off.");
}
