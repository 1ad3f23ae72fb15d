using ZabbixDR.Engine.Configuration;
using ZabbixDR.Engine.Configuration.Addresses;
using ZabbixDR.Engine.Configuration.Archive;
using ZabbixDR.Engine.Configuration.Compare;
using ZabbixDR.Engine.Configuration.Paths;
using ZabbixDR.Engine.Configuration.References;
using ZabbixDR.Engine.Recovery.Steps.Addresses;
using ZabbixDR.Engine.Recovery.Steps.Configuration;

namespace ZabbixDR.Engine.Recovery.Site;

/// <summary>
/// A host that is not rebuilt, with the settings in which it names the old addresses of those that are.
/// </summary>
internal sealed partial record SurvivingHost(INode Node, HostMove Move)
{
    // HAProxy looks names up when it reads its settings, so it must reload also if only a name's address is new.
    private const string HaProxy = "/etc/haproxy/haproxy.cfg";

    /// <summary>The running units that must read their settings again.</summary>
    public IReadOnlyList<string> Units { get; init; } = [];

    /// <summary>Whether PostgreSQL runs there and must do so too.</summary>
    public bool HasPostgres { get; init; }

    /// <summary>The edited files whose new addresses Patroni takes only at its next start.</summary>
    public IReadOnlyList<string> ReadAtNextStart { get; init; } = [];

    /// <param name="archived">The node in an archive, which has its other files; null if there is none.</param>
    /// <param name="change">The addresses.</param>
    /// <exception cref="DrException">Those of <see cref="INode"/> and <see cref="ArchiveReader"/>.</exception>
    public static async Task<SurvivingHost> ReadAsync(
        DeploymentSession deployment, INode node, ArchivedNode? archived, AddressChange change,
        CancellationToken cancellation)
    {
        // What the topology excludes from the archive is in use all the same.
        var source = ConfigurationSource.Of(node, deployment.Topology, includeHostKeys: false) with { Excluded = [] };
        var search = new ReferenceSearch(source, deployment.Topology);
        var references = await search.RunAsync(cancellation).ConfigureAwait(false);
        var (usage, inData) = (search.Usage, new List<string>());
        foreach (var data in usage.Data)
        {
            inData.AddRange(await ServiceSettings.InDataAsync(node, data, cancellation).ConfigureAwait(false));
        }

        var settings = new ServiceSettings([.. usage.Settings, .. inData], usage.Inspector.Tree);
        var live = new LiveSource(source with
        {
            Paths = [.. settings.Paths.Select(path => new ConfigurationPath(path, Optional: true, ""))],
            Excluded = [.. usage.Data.SelectMany(ReferenceSearch.WithKeptData)],
        });
        var paths = (await live.ListAsync(cancellation).ConfigureAwait(false)).Values
            .Where(entry => entry.Size is > 0 and <= ServiceSettings.Largest).Select(entry => entry.Path)
            .Select(usage.Inspector.Tree.PlaceOf);
        var files = await live.ReadAsync(paths.Concat(inData).ToHashSet(), cancellation).ConfigureAwait(false);
        var others = archived is null
            ? []
            : await ArchivedAddresses.ReadAsync(deployment, archived, change, cancellation).ConfigureAwait(false);
        var move = new HostMove(change) { Others = [.. ArchivedAddresses.Others(others, settings, change)] }.With([
            .. files.Where(file => settings.Include(file.Key, file.Value))
                .OrderBy(file => file.Key, StringComparer.Ordinal)
                .Select(file => (file.Key, Encoding.UTF8.GetString(file.Value))),
        ]);

        // A service is known by the name under which it reads a file, which may lead through a link.
        var edited = references.WithOrigins(move.Edits.Select(edit => edit.Path).Except(inData));
        var named =
            from used in usage.Paths
            from path in edited
            where UnixPath.IsIn(path, used.Found.Real)
            let mention = used.Found.Mention
            from name in new[] { mention.Path + path[used.Found.Real.Length..], mention.File }
            where name != mention.File || path == used.Found.Real
            select name;
        var services = await ServiceToRestart.FindAsync(deployment, node, [.. edited, .. named, HaProxy], cancellation)
            .ConfigureAwait(false);

        // At a reload, Patroni reads no variables. And behind proxies, it never learns etcd's members (dcs/etcd.py).
        var unread = move.Edits.Select(edit => edit.Path)
            .Where(path => ReadAtStart().IsMatch(Encoding.UTF8.GetString(files[path])));

        // etcd takes its peers from its own data, and reads initial-cluster only without that.
        return new SurvivingHost(node, move)
        {
            ReadAtNextStart = [.. unread],
            Units = [.. services.Where(one => one is { IsStopped: false, Kind: not ServiceKind.Etcd })
                .Select(one => one.Unit)],
        };
    }

    [GeneratedRegex(@"^[^#\n]*(PATRONI_ETCD3?_\w+=|use_proxies: *(true|yes|on))", RegexOptions.Multiline)]
    private static partial Regex ReadAtStart();
}
