using ZabbixDR.Engine.Configuration.Packages;
using ZabbixDR.Engine.Recovery.Steps.Configuration;

namespace ZabbixDR.Engine.Recovery.Steps.Hosts;

/// <summary>The errors of planning a rebuild. Nothing was changed then.</summary>
internal static class SiteErrors
{
    private const string Tried = "Preparing to rebuild nodes on new hosts";

    /// <summary>Throws if any host lacks packages.</summary>
    /// <exception cref="DrException"><c>HostsNotPrepared</c>.</exception>
    public static void RequirePrepared(
        IReadOnlyList<NewHost> hosts, IReadOnlyDictionary<string, ArchivedNode>? archived = null)
    {
        var unready = hosts.Where(host => host.Missing.Count > 0).ToList();
        if (unready.Count > 0)
        {
            throw unready.TrueForAll(host => host.LacksOnlyAccounts)
                ? ConfigurationOwnersMissing(unready, OptionalOf(hosts))
                : HostsNotPrepared(unready, archived, OptionalOf(hosts));
        }
    }

    /// <error>All services on the nodes work.</error>
    public static DrException NothingToRebuild(IEnumerable<INode> nodes) => DrException.Of(
        DrErrorKind.Precondition,
        null,
        Tried,
        $"everything on {string.Join(", ", nodes.Select(node => node.Name))} works",
        "There is nothing to rebuild. To rebuild a node anyway, stop its services first.");

    /// <summary>The error for several hosts that do not answer, or that are not those of the topology.</summary>
    /// <error>A new host cannot be used yet: it does not answer, or lacks packages.</error>
    public static DrException HostsNotPrepared(NodeFailures hosts, DrErrorKind kind) => DrException.Refusal(
        kind, null, Tried, hosts.Findings, hosts.Remedies);

    /// <error>A new host cannot be used yet: it does not answer, or lacks packages.</error>
    private static DrException HostsNotPrepared(
        List<NewHost> hosts, IReadOnlyDictionary<string, ArchivedNode>? archived, string optional)
    {
        var found = hosts.Select(Lacks);
        var packages =
            from host in hosts
            let versions = string.Join(", ", PackageList.Of(archived?[host.Node.Name].Files).Versions)
            where versions.Length > 0
            select $" The old {host.Node.Name} had {versions}.";
        var folder = found.Any(line => line.Contains("the config_dir ", StringComparison.Ordinal))
            ? " The archive has no config_dir: copy it from another server, or create it for PostgreSQL's user."
            : "";
        return DrException.Refusal(
            DrErrorKind.Precondition,
            hosts[0].Node.Name,
            Tried,
            string.Join("; ", found),
            $"Install the packages, provide the rest, and run the command again.{folder}"
                + $"{optional}{string.Concat(packages)}{CommandsFor(hosts)}");
    }

    /// <error>Users or groups that own the archived files do not exist on the node.</error>
    private static DrException ConfigurationOwnersMissing(List<NewHost> hosts, string optional) => DrException.Refusal(
        DrErrorKind.Precondition,
        hosts[0].Node.Name,
        Tried,
        string.Join("; ", hosts.Select(Lacks)),
        "Install the packages that create them, or create them with groupadd and useradd. The "
            + $"numeric IDs are those of the old host, and do not have to match.{optional}{CommandsFor(hosts)}");

    private static string Lacks(NewHost host) => $"{host.Node.Name} lacks {string.Join(", ", host.Missing)}";

    private static string OptionalOf(IEnumerable<NewHost> hosts) => string.Concat(
        from host in hosts
        let certificates = host.Move.UnfitCertificates.Select(files => $"a certificate for its new address at {files}")
        let missing = string.Join(", ", host.Optional.Concat(certificates))
        where missing.Length > 0
        select $" {host.Node.Name} also lacks: {missing}.");

    private static string CommandsFor(IEnumerable<NewHost> hosts) => string.Concat(
        from host in hosts
        where host.Packages.Command is not null
        group host.Node.Name by host.Packages.Command into same
        select $"\nTo install the missing packages, run as root on {string.Join(", ", same)}:\n{same.Key}");
}
