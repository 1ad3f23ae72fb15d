using ZabbixDR.Engine.Configuration.Addresses;
using ZabbixDR.Engine.Recovery.Steps.Hosts;

namespace ZabbixDR.Engine.Recovery.Steps.Addresses;

/// <summary>What a rebuild at new addresses refuses, and what it leaves to the operator.</summary>
internal static class AddressRules
{
    /// <summary>The name of the observation that lists the moves.</summary>
    public const string Moved = "new addresses";

    /// <summary>The name of the observation that lists the files which keep an old address.</summary>
    public const string Unchanged = "old addresses stay in";

    private const string Tried = "Preparing to rebuild at new addresses";
    private const int ZabbixPort = 10051;

    /// <summary>
    /// Refuses addresses at which the services could not work together. It names all obstacles at once.
    /// </summary>
    /// <exception cref="DrException"><c>NewAddressUnusable</c>, <c>NewAddressNotAccepted</c>.</exception>
    public static void Require(IReadOnlyList<(string Node, HostMove Move)> hosts)
    {
        if (MovesOf(hosts).FirstOrDefault(move => move.ChangesFamily()) is { } other)
        {
            throw NewAddressUnusable(
                other,
                "each service has its own notation for IPv4 and IPv6",
                "Give it an address of the same IP version as before.");
        }

        List<string> certificates =
        [
            .. from host in hosts
               where host.Move.UnfitCertificates.Count > 0
               let own = host.Move.Change.Moves.Where(move => move.Owner == host.Node).Select(move => move.New)
               group $"{host.Node} ({List(own)})" by List(host.Move.UnfitCertificates) into same
               select $"these certificates do not name the new address of {List(same)}: {same.Key}",
        ];
        List<string> rules =
        [
            .. from host in hosts
               from one in host.Move.Unadmitted
               where Blocks(hosts, one.File, one.Rule)
               group (host.Node, one.File, one.Address) by one.Rule into same
               select $"the rule '{same.Key}' does not admit {List(same.Select(one => one.Address))} "
                   + $"({List(same.Select(one => one.File))} on {List(same.Select(one => one.Node))})",
        ];
        if (certificates.Count + rules.Count > 0)
        {
            throw NewAddressNotAccepted(certificates, rules, OthersOf(hosts));
        }
    }

    /// <summary>
    /// At the same address, a new host shows that the old one is gone. At another one it does not, and the two would
    /// run as one member, or archive into one repository.
    /// </summary>
    /// <exception cref="DrException"><c>OldHostAnswers</c>.</exception>
    public static async Task RequireOldHostsOffAsync(
        DeploymentSession deployment, IReadOnlyList<AddressMove> moves, CancellationToken cancellation)
    {
        var topology = deployment.Topology;
        var inUse = moves.Select(move => move.New).Concat(topology.Nodes.Select(node => node.Address)).ToList();
        List<FencedMember> old =
        [
            .. from move in moves
               join node in topology.Nodes on move.Owner equals node.Name
               where !inUse.Exists(move.IsOld)
               let ports = node.Roles.SelectMany(PortsOf).OfType<int>()
               select new FencedMember($"the old {node.Name}", [.. ports.Select(port => $"{move.Old}:{port}")]),
        ];
        var answer = old.Count == 0
            ? null
            : await FencedMember.FindAnswerAsync(deployment, old, cancellation).ConfigureAwait(false);
        if (answer is var (host, seen))
        {
            throw OldHostAnswers(host, seen);
        }

        int?[] PortsOf(NodeRole role) => role switch
        {
            NodeRole.Postgres => [topology.Postgres?.Port, topology.Patroni?.RestPort],
            NodeRole.Etcd => [topology.Etcd?.ClientPort],
            NodeRole.ZabbixServer => [ZabbixPort],
            _ => [],
        };
    }

    public static IEnumerable<DrObservation> Observed(IReadOnlyList<(string Node, HostMove Move)> hosts)
    {
        var moves = List(MovesOf(hosts).Select(move => $"{move}"));
        return new DrObservation[] { new(Moved, moves), new(Unchanged, OthersOf(hosts)) }
            .Where(fact => fact.Value.Length > 0);
    }

    /// <error>The old address of a node cannot be replaced by its new one.</error>
    public static DrException NewAddressUnusable(AddressMove move, string reason, string remedy) => DrException.Refusal(
        DrErrorKind.Precondition, null, $"Moving {move}", reason, remedy);

    private static IEnumerable<AddressMove> MovesOf(IEnumerable<(string Node, HostMove Move)> hosts) =>
        hosts.SelectMany(host => host.Move.Change.Moves);

    // Where the services use names, a rebuild at another address may need no edit at all. A script that does this must
    // not fail for a rule of other clients, or for one in Patroni's section bootstrap.
    private static bool Blocks(IEnumerable<(string Node, HostMove Move)> hosts, string file, string rule) =>
        hosts.Any(host => host.Move.IsAdvertised) || (file.Contains("pg_hba.conf", StringComparison.Ordinal)
            && rule.Contains(" replication ", StringComparison.Ordinal));

    private static string OthersOf(IReadOnlyList<(string Node, HostMove Move)> hosts) => string.Join(
        "; ",
        from host in hosts
        let rules = host.Move.Unadmitted.Where(one => !Blocks(hosts, one.File, one.Rule))
        let files = NameList.Of(host.Move.Others.Union(rules.Select(one => $"{one.File} ('{one.Rule}')")), 50)
        where files.Length > 0
        group host.Node by files into same
        select SafeText.Of($"{same.Key} on {List(same)}"));

    private static string List(IEnumerable<string> names) => string.Join(", ", names.Distinct());

    /// <error>A certificate does not name a new address, or a network in pg_hba does not contain it.</error>
    private static DrException NewAddressNotAccepted(List<string> certificates, List<string> rules, string others)
    {
        string?[] remedies =
        [
            certificates.Count == 0 ? null : "Put a new certificate and its key at these paths on each new host, as "
                + "root. The rebuild gives them the owners and modes of the old ones.",
            rules.Count == 0 ? null : "-AdmitNewAddress adds a copy of each such rule for the new address only.",
            others.Length == 0
                ? null
                : $"These files also name an old address or network, and are not changed: {others}.",
        ];
        var found = SafeText.Of(string.Join("; ", certificates.Concat(rules)));
        return DrException.Refusal(
            DrErrorKind.Precondition, null, Tried, found, string.Join(' ', remedies.OfType<string>()));
    }

    /// <error>A service still answers at the old address of a node that is to be rebuilt at a new one.</error>
    private static DrException OldHostAnswers(string host, string seen) => DrException.Refusal(
        DrErrorKind.Precondition,
        null,
        Tried,
        $"{host} may still be running: {seen}",
        "Power off the old host permanently. "
            + "If that is a different machine, block this connection.");
}
