using ZabbixDR.Engine.Cluster;
using ZabbixDR.Engine.Nodes.Units;
using ZabbixDR.Engine.Recovery.Steps.Hosts;
using ZabbixDR.Engine.Recovery.Steps.Postgres;
using ZabbixDR.Engine.Runs.Locks;

namespace ZabbixDR.Engine.Recovery.Copy;

/// <summary>The node and the directory of a restore drill, or of another copy of the database.</summary>
/// <param name="BinDirectory">The directory of PostgreSQL's programs.</param>
/// <param name="DataDirectory">PostgreSQL's own data directory. A node for drills may have none.</param>
/// <param name="Directory">The parent of the drill's own directory.</param>
/// <param name="Leaves">The space that must stay free on that file system.</param>
/// <param name="PassedOver">The preferred nodes that cannot run the drill, each with the reason.</param>
internal sealed record CopyPlace(
    INode Node,
    string BinDirectory,
    string DataDirectory,
    string Directory,
    FreeSpace Leaves,
    IReadOnlyList<string> PassedOver)
{
    private const string Finding = "Finding a node for the copy";

    /// <summary>The shell functions that tell a dead copy from one in use.</summary>
    public static string DeadCopies { get; } = NodeScript.Read("dead-copies.sh") + "\n";

    private static readonly string s_measure = DeadCopies + NodeScript.Read("measure-place.sh");

    /// <summary>The folder of the node's postgresql.conf; null for its data directory.</summary>
    public string? ConfigDirectory { get; init; }

    /// <summary>The major version of the backup set and of the programs; null for the topology's.</summary>
    public int? Version { get; init; }

    /// <summary>The topology's settings for the copy. A server refuses the options of another version.</summary>
    public PostgresSettings SettingsOf(DeploymentSession deployment) =>
        deployment.Topology.Postgres! with { Version = Version ?? deployment.Topology.Postgres.Version };

    /// <summary>
    /// Finds the first suitable node. Nodes of role scratch come first, then the standbys, then the primary, so that
    /// the drill disturbs the service as little as possible.
    /// </summary>
    /// <remarks>A caller with further conditions gives <paramref name="whyUnfit"/>.</remarks>
    /// <exception cref="DrException">
    /// <c>DrillPlaceMissing</c>, with the reason of each node; <c>NotAPlace</c>, <c>NodeUnknown</c>.
    /// </exception>
    public static async Task<CopyPlace> FindAsync(
        DeploymentSession deployment, CopyRequest request, PgBackRestBackup set, long needed,
        CancellationToken cancellation, Func<INode, Task<PlaceProblem?>>? whyUnfit = null)
    {
        var reasons = new List<string>();
        string? remedy = null;
        foreach (var node in await CandidatesAsync(deployment, request, cancellation).ConfigureAwait(false))
        {
            try
            {
                var (place, problem) = await CheckAsync(deployment, node, request, set, needed, cancellation)
                    .ConfigureAwait(false);
                if (problem is null && whyUnfit is not null && await whyUnfit(node).ConfigureAwait(false) is { } unfit)
                {
                    (problem, remedy) = (unfit.Reason, remedy ?? unfit.Remedy);
                }

                if (problem is null)
                {
                    var config = await PostgresConfigDirectory.FindAsync(deployment.Topology, node, cancellation)
                        .ConfigureAwait(false);
                    return place! with { PassedOver = reasons, ConfigDirectory = config };
                }

                reasons.Add($"{node.Name}: {problem}");
            }
            catch (DrException failure) when (failure.Kind != DrErrorKind.Busy)
            {
                reasons.Add($"{node.Name}: {failure.Message}");
            }
            catch (Exception odd) when (NodeErrors.IsUnexpected(odd))
            {
                reasons.Add(NodeErrors.Unexpected(node.Name, odd).Message);
            }
        }

        var missing = DrillPlaceMissing(request, reasons);
        throw remedy is null ? missing : missing.WithOnly(remedy).After(ChangeReport.Nothing);
    }

    private static async Task<IEnumerable<INode>> CandidatesAsync(
        DeploymentSession deployment, CopyRequest request, CancellationToken cancellation)
    {
        if (request.Node is { } name)
        {
            var named = deployment.Nodes.Get(name);
            var isSuitable = named.Definition.Roles.Any(role => role is NodeRole.Postgres or NodeRole.Scratch);
            return isSuitable ? [named] : throw NotAPlace(name);
        }

        var (primary, _) = await DrException.TryAsync(() => FindPrimary.RunAsync(deployment, cancellation))
            .ConfigureAwait(false);
        var servers = deployment.Nodes.With(NodeRole.Postgres).OrderBy(node => node == primary?.Node);
        return deployment.Nodes.With(NodeRole.Scratch).Concat(servers).Distinct()
            .Where(node => node.Definition.Site != request.WithoutSite);
    }

    // Returns the place, and why the node cannot run the drill; null if it can.
    private static async Task<(CopyPlace? Place, string? Problem)> CheckAsync(
        DeploymentSession deployment, INode node, CopyRequest request, PgBackRestBackup set, long needed,
        CancellationToken cancellation)
    {
        await SharedNode.DemandFreeAsync(node, Finding, cancellation).ConfigureAwait(false);
        var paths = await deployment.SettingsOf(node, cancellation).PathsAsync().ConfigureAwait(false);
        var data = paths.PostgresDataDirectory!;
        var wanted = request.Directory?.TrimEnd('/') ?? Parent(data);
        var (postgres, version) = (deployment.Topology.Postgres!, PostgresPrograms.VersionOf(set));
        var bin = version == postgres.Version
            ? paths.PostgresBinDirectory
            : await PostgresPrograms.FindAsync(postgres, node, paths.Layout, version, cancellation)
                .ConfigureAwait(false);
        if (bin is null)
        {
            return (null, $"it lacks PostgreSQL {version} ({PostgresPrograms.Advice(paths.Layout, version)})");
        }

        var command = new ObservingCommand("sh", "-c", s_measure, "sh", wanted, bin) { User = "root" };
        var lines = (await node.RunAsync(command, cancellation).ConfigureAwait(false)).Lines;
        var sizes = lines[1].Split(' ', StringSplitOptions.RemoveEmptyEntries)
            .Select(size => long.Parse(size, CultureInfo.InvariantCulture)).ToList();
        var free = sizes[0] + sizes[2];
        var directory = lines[0].TrimEnd('/');
        var reserve = FreeSpace.Of(sizes[1]);
        var leaves = new FreeSpace(directory, reserve);
        var place = new CopyPlace(node, bin, data, directory, leaves, []) { Version = version };
        if (lines is [_, _, var missing, ..])
        {
            return (place, missing);
        }

        if (request.Directory is not null && lines[0] != wanted)
        {
            return (place, $"{wanted} does not exist");
        }

        if (free < needed + reserve)
        {
            return (place, $"{lines[0]} has {ByteSize.ToText(free)} free; the copy needs "
                + $"{ByteSize.ToText(needed)}, and {ByteSize.ToText(reserve)} must stay free");
        }

        // The primary's libraries say nothing about those of an earlier database.
        var library = set.IsOfEarlierDatabase
            ? null
            : await MissingLibraryAsync(deployment, node, bin, cancellation).ConfigureAwait(false);
        return (place, library ?? await WhyUnseenAsync(deployment, node, set, cancellation).ConfigureAwait(false));
    }

    // A node for drills runs no server that would have shown it. Without a primary, the drill itself must show it.
    private static async Task<string?> MissingLibraryAsync(
        DeploymentSession deployment, INode node, string bin, CancellationToken cancellation)
    {
        if (node.Definition.Roles.Contains(NodeRole.Postgres))
        {
            return null;
        }

        var (used, _) = await DrException.TryAsync(async () =>
        {
            var primary = await FindPrimary.RunAsync(deployment, cancellation).ConfigureAwait(false);
            return await UsedLibraries.ReadAsync(deployment.Postgres, primary.Node, cancellation).ConfigureAwait(false);
        }).ConfigureAwait(false);
        var missing = await HostSoftware
            .MissingAsync(node, bin, (used ?? []).Select(name => $"library {name}"), cancellation)
            .ConfigureAwait(false);
        return missing.Count == 0 ? null : $"it lacks the {string.Join(" and the ", missing)}, which the primary uses";
    }

    // The node's own pgBackRest must see the set: its configuration may differ from that of the other nodes.
    private static async Task<string?> WhyUnseenAsync(
        DeploymentSession deployment, INode node, PgBackRestBackup set, CancellationToken cancellation)
    {
        var content = await deployment.PgBackRest.ReadAsync(node, set.Repository, cancellation).ConfigureAwait(false);
        var failures = string.Concat(content.Failures.Select(failure => $": {failure.Message}"));
        return content.Backups.Any(backup => backup.Label == set.Label)
            ? null
            : $"its pgBackRest does not see {set.Label} in repository {set.Repository}{failures}";
    }

    private static string Parent(string path) => path[..Math.Max(1, path.TrimEnd('/').LastIndexOf('/'))];

    /// <error>The node has neither the role postgres nor the role scratch.</error>
    private static DrException NotAPlace(string node) => DrException.Refusal(
        DrErrorKind.InvalidInput,
        node,
        Finding,
        "the node has neither the role postgres nor the role scratch in the topology",
        "Specify a node that has one of them.");

    /// <error>No node has the disk space and the software for a temporary instance.</error>
    private static DrException DrillPlaceMissing(CopyRequest request, List<string> reasons) => DrException.Refusal(
        DrErrorKind.Precondition,
        request.Node,
        Finding,
        reasons.Count == 0 ? "the topology has no node with the role postgres or scratch" : string.Join("; ", reasons),
        "Free disk space, or give another node the role scratch in the topology. It needs PostgreSQL's programs "
            + "and extensions, and pgBackRest with its configuration. "
            + "Use -Node and -Directory to choose another location.");
}

/// <summary>Why a node cannot hold a copy, as a clause, and the advice.</summary>
internal sealed record PlaceProblem(string Reason, string Remedy);
