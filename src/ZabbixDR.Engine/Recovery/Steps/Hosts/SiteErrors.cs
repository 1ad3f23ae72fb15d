using ZabbixDR.Engine.Configuration.Archive;
using ZabbixDR.Engine.Nodes;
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
    public static DrException HostsNotPrepared(NodeFailures hosts, DrErrorKind kind) => DrException.Of(
        kind, null, Tried, hosts.Findings, $"Nothing was changed. {hosts.Remedies}");

    /// <error>A new host cannot be used yet: it does not answer, or lacks packages.</error>
    private static DrException HostsNotPrepared(
        List<NewHost> hosts, IReadOnlyDictionary<string, ArchivedNode>? archived, string optional)
    {
        var found = hosts.Select(Lacks);
        var packages = hosts.Select(host => (host.Node.Name, Packages: PackagesOf(archived?[host.Node.Name].Files)))
            .Where(host => host.Packages.Length > 0)
            .Select(host => $" The old {host.Name} had {host.Packages}.");
        var folder = found.Any(line => line.Contains("the config_dir ", StringComparison.Ordinal))
            ? " The archive has no config_dir: copy it from another server, or create it for PostgreSQL's user."
            : "";
        return DrException.Of(
            DrErrorKind.Precondition,
            hosts[0].Node.Name,
            Tried,
            string.Join("; ", found),
            $"Nothing was changed. Install the packages, provide the rest, and run the command again.{folder}"
                + $"{optional}{string.Concat(packages)}");
    }

    /// <error>Users or groups that own the archived files do not exist on the node.</error>
    private static DrException ConfigurationOwnersMissing(List<NewHost> hosts, string optional) => DrException.Of(
        DrErrorKind.Precondition,
        hosts[0].Node.Name,
        Tried,
        string.Join("; ", hosts.Select(Lacks)),
        "Nothing was changed. Install the packages that create them, or create them with groupadd and useradd. The "
            + $"numeric IDs are those of the old host, and do not have to match.{optional}");

    private static string Lacks(NewHost host) => $"{host.Node.Name} lacks {string.Join(", ", host.Missing)}";

    private static string OptionalOf(IEnumerable<NewHost> hosts) => string.Concat(
        from host in hosts
        let certificates = host.Move.UnfitCertificates.Select(files => $"a certificate for its new address at {files}")
        let missing = string.Join(", ", host.Optional.Concat(certificates))
        where missing.Length > 0
        select $" {host.Node.Name} also lacks: {missing}.");

    private static string PackagesOf(ManifestNode? node) => string.Join(", ", HostSoftware.PackagesOf(node?.Facts));
}
