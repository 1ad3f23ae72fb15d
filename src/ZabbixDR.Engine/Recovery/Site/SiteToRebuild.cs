using ZabbixDR.Engine.Deployment;
using ZabbixDR.Engine.Etcd.Members;
using ZabbixDR.Engine.Nodes;
using ZabbixDR.Engine.Recovery.Steps.Configuration;
using ZabbixDR.Engine.Recovery.Steps.Etcd;
using ZabbixDR.Engine.Recovery.Steps.Hosts;
using ZabbixDR.Engine.Recovery.Steps.Postgres;

namespace ZabbixDR.Engine.Recovery.Site;

/// <summary>The hosts to rebuild, and what is left of the deployment.</summary>
/// <param name="Hosts">The hosts with something to rebuild.</param>
internal sealed record SiteToRebuild(IReadOnlyList<HostToRebuild> Hosts)
{
    /// <summary>The configuration archives, for the plan.</summary>
    public IReadOnlyList<DrObservation> Archives { get; init; } = [];

    /// <summary>The nodes of etcd's healthy voters.</summary>
    public IReadOnlyList<string> Voters { get; init; } = [];

    /// <summary>The members of etcd that the new ones replace.</summary>
    public IReadOnlyList<EtcdMember> LostMembers { get; init; } = [];

    /// <summary>The other members, in the form of ETCD_INITIAL_CLUSTER.</summary>
    public string InitialCluster { get; init; } = "";

    /// <summary>The time limit for a new member of etcd to get all data: one second per megabyte.</summary>
    public TimeSpan JoinLimit { get; init; }

    /// <summary>The primary; null if the topology has no PostgreSQL.</summary>
    public INode? Primary { get; init; }

    /// <summary>The size of all databases, in bytes.</summary>
    public long DatabaseSize { get; init; }

    /// <summary>Whether commits wait for a standby.</summary>
    public bool IsSynchronous { get; init; }

    /// <summary>
    /// The newest backup set, if no replica can be built from it; null if all is well. See <see cref="ReplicaBackup"/>.
    /// </summary>
    public PgBackRestBackup? UnfitBackup { get; init; }

    /// <summary>
    /// Reads the state of the deployment, and refuses a rebuild that cannot succeed. Changes nothing.
    /// </summary>
    /// <exception cref="DrException">Those of <see cref="SiteRestorePlan"/>.</exception>
    public static async Task<SiteToRebuild> FindAsync(
        DeploymentSession deployment, SiteRestoreRequest request, string run, CancellationToken cancellation)
    {
        var nodes = request.Archives.Keys.Select(deployment.Nodes.Get).ToList();
        var looking = NewHost.LookAsync(deployment, nodes, cancellation);
        var checking = ArchivesToRestore.CheckAsync(deployment, request.Archives, cancellation);
        var surviving = SurvivingServices.FindAsync(deployment, cancellation);
        var found = await looking.ConfigureAwait(false);
        var archives = await checking.ConfigureAwait(false);
        var services = await surviving.ConfigureAwait(false);
        var libraries = services.Primary is { } primary
            ? await UsedLibraries.ReadAsync(deployment.Postgres, primary.Node, cancellation).ConfigureAwait(false)
            : null;
        found = await Task.WhenAll(found.Select(host => HostSoftware.CompareAsync(
            deployment, host, archives.Nodes[host.Node.Name], libraries, cancellation))).ConfigureAwait(false);
        SiteErrors.RequirePrepared(found, archives.Nodes);

        var rebuilding = await Task.WhenAll(found.Select(FindLostAsync)).ConfigureAwait(false);
        var hosts = rebuilding.OfType<HostToRebuild>().ToList();
        if (hosts.Count == 0)
        {
            throw SiteErrors.NothingToRebuild(nodes);
        }

        if (services.IsPaused && hosts.Exists(host => host.Server is not null))
        {
            throw PointInTimeErrors.ClusterPaused();
        }

        var site = new SiteToRebuild(hosts)
        {
            Archives = archives.Observed,
            Primary = services.Primary?.Node,
            DatabaseSize = services.DatabaseSize,
            IsSynchronous = services.IsSynchronous,
            UnfitBackup = hosts.Exists(host => host.Server is not null)
                ? await ReplicaBackup.FindUnfitAsync(deployment, services.Primary!, cancellation).ConfigureAwait(false)
                : null,
        };
        return hosts.Exists(host => host.Member is not null)
            ? await site.WithEtcdAsync(deployment, services, cancellation).ConfigureAwait(false)
            : site;

        Task<HostToRebuild?> FindLostAsync(NewHost host)
        {
            var archived = archives.Nodes[host.Node.Name];
            return HostToRebuild.FindAsync(deployment, archived, host, services, run, cancellation);
        }
    }

    private async Task<SiteToRebuild> WithEtcdAsync(
        DeploymentSession deployment, SurvivingServices services, CancellationToken cancellation)
    {
        var joining = Hosts.Where(host => host.Member is not null).Select(host => host.Node.Name).ToList();
        var voters = services.Voters.Where(voter => !joining.Contains(voter.Name)).ToList();
        var members = Hosts.Select(host => host.Member).OfType<MemberToRejoin>();
        await JoiningVersion.RequireAsync(members, voters, cancellation).ConfigureAwait(false);
        var list = await deployment.Etcd.Membership.ListAsync(voters[0].Name, cancellation).ConfigureAwait(false);
        var lost = list.Members.Where(member => member.Node is { } node && joining.Contains(node)).ToList();
        await deployment.Etcd.Membership.RemovableAsync(lost.Select(member => member.Id), cancellation)
            .ConfigureAwait(false);
        var entries = list.Members.Except(lost).SelectMany(
            member => member.PeerUrls, (member, url) => $"{QuorumRules.Show(member)}={url.OriginalString}");
        return this with
        {
            Voters = [.. voters.Select(voter => voter.Name)],
            LostMembers = lost,
            InitialCluster = string.Join(',', entries),
            JoinLimit = TimeSpan.FromMinutes(10) + TimeSpan.FromSeconds(voters.Max(voter => voter.DbSize ?? 0) >> 20),
        };
    }
}
