using ZabbixDR.Engine.Checks;
using ZabbixDR.Engine.Etcd;
using ZabbixDR.Engine.Zabbix;

namespace ZabbixDR.Engine.Status;

/// <summary>The nodes that are left after a loss and reach each other, and what they do by themselves.</summary>
internal sealed class Remainder
{
    // The default of ha_failover_delay in Zabbix. A standby looks every 5 s.
    private static readonly TimeSpan s_failoverDelay = TimeSpan.FromMinutes(1);
    private static readonly TimeSpan s_report = TimeSpan.FromSeconds(5);

    // After this time the kernel gives up a connection on which nothing is acknowledged.
    private static readonly TimeSpan s_connectionLimit = TimeSpan.FromMinutes(15);

    private readonly DrStatus _status;
    private readonly IReadOnlyList<DrNodeStatus> _left;
    private readonly string? _lost;

    /// <summary>Describes what is left.</summary>
    /// <param name="status">The state before the loss.</param>
    /// <param name="left">The nodes that are left.</param>
    /// <param name="lost">The site or node that is lost; null if no node is.</param>
    public Remainder(DrStatus status, IReadOnlyList<DrNodeStatus> left, string? lost)
    {
        (_status, _left, _lost) = (status, left, lost);
        var voters = status.Etcd.Where(one => one.IsLearner is not true && QuorumRules.IsProvenBy(one)).ToList();
        Voters = voters.Count(one => IsLeft(one.Name));

        // Where fewer than a majority of the topology's members have a quorum, etcd has no more members than these.
        AllVoters = voters.Count * 2 > status.Etcd.Count ? status.Etcd.Count : voters.Count;
    }

    /// <summary>
    /// How long PostgreSQL waits for a lost standby that still reaches etcd; null if none does. Zero is no limit.
    /// </summary>
    public TimeSpan? StandbyTimeout { get; init; }

    /// <summary>The number of healthy voters of etcd that are left.</summary>
    public int Voters { get; }

    /// <summary>The number of voters of etcd before the loss.</summary>
    public int AllVoters { get; }

    /// <summary>Whether they are a majority.</summary>
    public bool HasQuorum => Voters * 2 > AllVoters;

    private PatroniCluster Patroni => _status.Patroni!;

    // The leader's lock expires after the ttl, and a member looks once in loop_wait.
    private TimeSpan FailoverTime => (Patroni.Ttl ?? TimeSpan.FromSeconds(30)) + LoopWait;

    private TimeSpan LoopWait => Patroni.LoopWait ?? TimeSpan.FromSeconds(10);

    // Patroni gives up a synchronous standby when its key in etcd expires, or when PostgreSQL has closed its
    // connection.
    private TimeSpan CommitWait => StandbyTimeout switch
    {
        null => FailoverTime,
        { Ticks: 0 } => s_connectionLimit,
        { } timeout => timeout + LoopWait,
    };

    private IReadOnlyList<string> SyncStandbys => _status.SyncStandbys ?? [];

    // The primary must reach each member that etcd knew last (patroni/ha.py, check_failsafe_topology). A member without
    // a host has left etcd before.
    private bool IsKeptByFailsafeMode => Patroni.FailsafeMode is true
        && Patroni.Members.Where(member => member.Host is not null).All(
            member => member.IsAnswering && _left.Any(node => node.Name == member.Name || node.Address == member.Host));

    private List<string> SyncLeft => [.. SyncStandbys.Where(IsLeft)];

    /// <summary>What becomes of the database.</summary>
    public Fate Database()
    {
        var fate = IsLeft(_status.Primary) ? PrimaryLeft() : PrimaryLost();
        var isStrict = Patroni is { SynchronousMode: not PatroniSynchronousMode.Off, SynchronousModeStrict: true };
        var hasStandby = _left.Any(node => node.AcceptsWrites is not null && node.Name != fate.Primary);
        return fate.Primary is null || !isStrict || hasStandby ? fate : fate with
        {
            Text = $"{fate.Primary} is the primary, but synchronous_mode_strict accepts no commit without a standby.",
            Outage = null,
            Command = NextCommand.AcceptCommits,
        };
    }

    /// <summary>What becomes of the Zabbix servers.</summary>
    /// <param name="outage">How long the database takes no writes.</param>
    public Fate Zabbix(TimeSpan? outage)
    {
        var servers = _status.Nodes.Where(node => node.Roles.Contains(NodeRole.ZabbixServer)).ToList();
        var active = servers.FirstOrDefault(node => Is(node, ZabbixHaStatus.Active));
        if (servers.Count > 0 && _status.IsZabbixUnknown)
        {
            return new Fate(" The state of the Zabbix servers is not known.", outage);
        }

        if (servers.Count == 0 || active is null || IsLeft(active.Name))
        {
            return new Fate("", outage);
        }

        if (servers.FirstOrDefault(node => IsLeft(node.Name) && Is(node, ZabbixHaStatus.Standby)) is not { } next)
        {
            return new Fate(" No Zabbix server is left.", null) { Command = $"Restore-DrSite {active.Site}" };
        }

        if (outage is not { } away)
        {
            return new Fate("", null);
        }

        // The standby sees in the database that the active server is silent.
        var delay = _status.ZabbixNodes.Select(one => one.FailoverDelay).FirstOrDefault() ?? s_failoverDelay;
        var total = (delay > away ? delay : away) + s_report;
        return new Fate($" Zabbix goes on at {next} after about {Ages.Text(total)}.", total);
    }

    private Fate PrimaryLeft()
    {
        var primary = _status.Primary!;
        if (!HasQuorum && !IsKeptByFailsafeMode)
        {
            return new Fate($"Patroni stops {primary}, and nothing comes back by itself.", null)
            {
                LossBytes = 0,
                Command = Failover(primary),
            };
        }

        var stays = HasQuorum ? $"{primary} stays the primary." : $"Failsafe mode keeps {primary} the primary.";
        if (SyncStandbys.Count == 0 || SyncLeft.Count > 0)
        {
            return new Fate(stays, TimeSpan.Zero) { Primary = primary, LossBytes = 0 };
        }

        var waits = $"Commits wait about {Ages.Text(CommitWait)} for the lost standby.";
        return new Fate($"{stays} {waits}", CommitWait) { Primary = primary, LossBytes = 0 };
    }

    private Fate PrimaryLost()
    {
        var servers = _left.Where(node => node.Roles.Contains(NodeRole.Postgres) && node.AcceptsWrites is false)
            .ToList();
        if (servers.Count == 0)
        {
            return new Fate("No PostgreSQL server is left.", null) { Command = "Restore-DrCluster" };
        }

        // A quorum of standbys has the last commit only together: one of them may lack it.
        var isSynchronous = Patroni.SynchronousMode is not PatroniSynchronousMode.Off;
        var needed = Patroni.SynchronousMode == PatroniSynchronousMode.Quorum ? SyncStandbys.Count : 1;
        var isSafe = SyncLeft.Count >= Math.Max(1, needed);
        var next = SyncLeft.FirstOrDefault() ?? servers[0].Name;
        var bytes = isSafe ? 0 : _status.LossBytes;
        if (!HasQuorum || (isSynchronous && !isSafe))
        {
            var why = HasQuorum ? $"Patroni does not promote {next}: it may lack commits." : "Nobody is promoted.";
            return new Fate(why, null) { LossBytes = bytes, Command = Failover(next) };
        }

        var loss = isSafe ? "No data is lost." : "The last commits can be lost: replication is asynchronous.";
        return new Fate($"{next} becomes the primary after about {Ages.Text(FailoverTime)}. {loss}", FailoverTime)
        {
            Primary = next,
            LossBytes = bytes is 0 && !isSafe ? null : bytes,
        };
    }

    private string Failover(string to)
    {
        var site = _status.Nodes.First(node => node.Name == to).Site;
        var sites = _left.Where(node => node.Roles.Contains(NodeRole.Postgres)).Select(node => node.Site).Distinct();
        if (HasQuorum || (sites.Count() == 1 && _status.Nodes.All(node => node.Name != _lost)))
        {
            return NextCommand.Failover(site, HasQuorum ? null : _lost);
        }

        // Only etcd is lost: after its repair, Patroni chooses the right server.

        var gone = _status.Etcd.Where(one => !IsLeft(one.Name) || !QuorumRules.IsProvenBy(one)).Select(one => one.Name);
        return $"Repair-EtcdQuorum -Fenced {string.Join(",", gone)}";
    }

    private bool IsLeft(string? name) => _left.Any(node => node.Name == name);

    private bool Is(DrNodeStatus node, ZabbixHaStatus status) => _status.ZabbixNodes.Any(
        server => server.Status == status && server.RunsOn(node.Name, node.Address));

    /// <summary>What becomes of a service.</summary>
    /// <param name="Text">In words.</param>
    /// <param name="Outage">How long it is away; null if it needs an operator.</param>
    internal sealed record Fate(string Text, TimeSpan? Outage)
    {
        /// <summary>The primary afterwards.</summary>
        public string? Primary { get; init; }

        /// <summary>The data that can be lost, in bytes; null if it is not known.</summary>
        public long? LossBytes { get; init; }

        /// <summary>The command of the operator.</summary>
        public string? Command { get; init; }
    }
}
