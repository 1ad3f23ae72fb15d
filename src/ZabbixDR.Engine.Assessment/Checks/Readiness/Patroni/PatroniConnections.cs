using ZabbixDR.Engine.Checks.Trials;
using ZabbixDR.Engine.Cluster;
using ZabbixDR.Engine.Nodes.Secrets;
using ZabbixDR.Engine.Patroni;
using ZabbixDR.Engine.Patroni.Config;
using ZabbixDR.Engine.Patroni.Documents;

namespace ZabbixDR.Engine.Checks.Readiness.Patroni;

/// <summary>
/// Each Patroni can log in to each etcd member, and can ask the other members of Patroni. It keeps one connection to
/// one etcd member, and asks the others only in a failover, so it does not notice such a fault before.
/// </summary>
internal sealed class PatroniConnections : LoginCheck
{
    public override string Id => "patroni.connections";

    public override string Title => "Each Patroni reaches every etcd member and every other Patroni";

    public override string Tries => "From each server, with Patroni's user, password and certificates: logs in to each "
        + "etcd member, reads the cluster's keys, and sends a request to the REST API of every other Patroni.";

    public override string? NotApplicable(DrTopology topology) =>
        Sections.MissingPatroni(topology) ?? Sections.OnlyObserves(topology);

    /// <summary>The URL that a member publishes for its REST API.</summary>
    internal static string RestUrl(PatroniOnNode member) => (member.File.RestUsesTls ? "https://" : "http://")
        + (member.Text("restapi", "connect_address") ?? member.Text("restapi", "listen"));

    protected override async Task<NodeFact<LoginTrial[]>[]> ReadAsync(
        CheckContext context, DeploymentState state, CancellationToken cancellation)
    {
        var nodes = NodeTrials.Patronis(context.Deployment);
        var files = await NodeTrials.OnEachAsync(
            state, nodes, "Patroni", node => PatroniLogins.ReadAsync(state.Topology, node, cancellation))
            .ConfigureAwait(false);
        return await NodeTrials.OnEachAsync(state, nodes, "Patroni's connections", async node =>
        {
            var file = files.First(one => one.Node == node.Name).Fact;
            var own = file.Value ?? throw file.Unknown!;
            var others = files.Where(one => one.Node != node.Name)
                .Select(one => ToPatroni(state, node.Name, own, one));
            var etcd = ToEtcd(state, node.Name, own).ToList();
            var trials = await ServiceConnection.RunAsync(node, own.User, [.. etcd, .. others], cancellation)
                .ConfigureAwait(false);

            // Patroni needs only one of its configured addresses, and learns the members from it.
            var configured = ConfiguredEtcd(own).ToList();
            var starts = etcd.Zip(trials).Any(
                pair => pair.Second.IsAccepted && configured.Contains(pair.First.Item2.Url));
            return starts ? trials : Array.ConvertAll(trials, trial => trial with { IsOptional = false });
        }).ConfigureAwait(false);
    }

    // In failsafe mode, the primary posts to each member, which needs the login.
    private static (LoginTrial, ServiceConnection) ToPatroni(
        DeploymentState state, string node, PatroniOnNode own, NodeFact<PatroniOnNode> other)
    {
        var url = other.Fact.Value is { } file ? RestUrl(file) : "";
        var trial = new LoginTrial(
            $"Patroni's request to the REST API of Patroni on {other.Node}{(url.Length > 0 ? $" ({url})" : "")}",
            "Make restapi.authentication, restapi.allowlist and the certificates agree on all members. With "
            + "restapi.verify_client, Patroni needs ctl.certfile and ctl.keyfile. Then reload Patroni.")
        {
            Down = NodeTrials.WhyDown(state, other.Node!, NodeRole.Postgres) ?? NotTried.Of(other.Fact.Unknown),
            Verifies = new(CapabilityKind.PatroniRequest, other.Node),
        };
        var client = PatroniPeerClient.Of(own.Text, VersionOn(state, node), url);
        return (trial, state.Patroni?.FailsafeMode is true ? client with { Path = "/failsafe" } : client);
    }

    private static Version? VersionOn(DeploymentState state, string node) => ProgramReading.Parse(
        state.MemberOf(state.Server(node))?.PatroniVersion
        ?? state.Members.Select(member => member.PatroniVersion).OfType<string>().FirstOrDefault());

    private static IEnumerable<(LoginTrial, ServiceConnection)> ToEtcd(
        DeploymentState state, string server, PatroniOnNode own)
    {
        var section = EtcdSection(own);
        var isProxied = PatroniWords.IsTrue(own.Text(section, "use_proxies")) || own.Has(section, "proxy");
        var members = (own.Has(section) && !isProxied ? state.Etcd.Members ?? [] : [])
            .Where(member => member is { IsLearner: false, ClientUrls.Count: > 0 })
            .Select(member => (
                Url: Origin(member.ClientUrls.OrderBy(url => url.IsLoopback).First()), member.Node, IsMember: true));
        var configured = ConfiguredEtcd(own).Select(url => (Url: url, Node: NodeAt(url), IsMember: false));
        return members.Concat(configured).DistinctBy(target => target.Url).Select(target => (
            new LoginTrial(
                $"Patroni's login to etcd{(target.Node is null ? "" : $" on {target.Node}")} ({target.Url})",
                $"Correct the user, password or certificates under {section} in {own.Path}, or the user in etcd. "
                + "Then reload Patroni.")
            {
                IsOptional = !target.IsMember,
                Verifies = new(CapabilityKind.EtcdLogin, target.Node),
                Down = (target.Node is null ? null : NodeTrials.WhyDown(state, target.Node, NodeRole.Etcd))
                    ?? (state.Etcd.HasQuorum is false ? "etcd has no quorum" : null),
            },
            EtcdClient(state.Topology.Patroni!, own, VersionOn(state, server), target.Url)));

        string? NodeAt(string url) => state.Nodes.FirstOrDefault(
            node => node.Node.Roles.Contains(NodeRole.Etcd) && node.IsCalled(new Uri(url).DnsSafeHost))?.Name;
    }

    internal static ServiceConnection EtcdClient(
        PatroniSettings patroni, PatroniOnNode own, Version? version, string url) =>
        new(EtcdSection(own) == "etcd3" ? ConnectionKind.Etcd3 : ConnectionKind.Etcd2, url)
        {
            Verifies = !IsTurnedOff(own, version, "verify"),
            IgnoresHostName = IsTurnedOff(own, version, "verify_hostname"),
            CaFile = own.File.EtcdCaFile,
            CertFile = own.File.EtcdCertFile,
            KeyFile = own.File.EtcdKeyFile,
            Login = own.File.EtcdUser is { } user
                ? new Secret($"{user}:{own.Text(EtcdSection(own), "password")}")
                : null,
            Path = DcsKeys.Folder(patroni).TrimEnd('/'),
        };

    // Before 5.0, Patroni ignores these settings and always verifies (_configure_tls in dcs/etcd.py).
    private static bool IsTurnedOff(PatroniOnNode own, Version? version, string key) =>
        version is not { Major: < 5 }
        && own.Text(EtcdSection(own), key)?.ToLowerInvariant() is "false" or "off" or "no" or "0";

    private static IEnumerable<string> ConfiguredEtcd(PatroniOnNode own)
    {
        var section = EtcdSection(own);
        var scheme = own.File.EtcdUsesTls ? "https" : "http";
        var port = own.Text(section, "port") ?? "2379";
        var hosts = (own.Text(section, "proxy") ?? own.Text(section, "url")) is { } only ? [only] : own.File.EtcdHosts;
        return
            from host in hosts
            let whole = host.Contains("://", StringComparison.Ordinal) ? host : $"{scheme}://{host}"
            let text = PatroniFile.HostAndPort(whole.TrimEnd('/')).Port is null ? $"{whole.TrimEnd('/')}:{port}" : whole
            where Uri.IsWellFormedUriString(text, UriKind.Absolute)
            select Origin(new Uri(text));
    }

    private static string EtcdSection(PatroniOnNode own) => own.Has("etcd3") ? "etcd3" : "etcd";

    private static string Origin(Uri url) => $"{url.Scheme}://{url.Host}:{url.Port}";
}
