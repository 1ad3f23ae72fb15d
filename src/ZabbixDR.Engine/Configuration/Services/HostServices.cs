using ZabbixDR.Engine.Configuration.Archive;
using ZabbixDR.Engine.Configuration.Layout;
using ZabbixDR.Engine.Configuration.Paths;

namespace ZabbixDR.Engine.Configuration.Services;

/// <summary>
/// The services that define a host beside those of its roles, such as a load balancer, a web server or a proxy. A
/// service counts if it is enabled and its settings are not those of its package.
/// </summary>
/// <param name="DefaultFiles">The SHA-256 of the settings that are as their packages installed them.</param>
/// <param name="Lost">In an archive: the services of older archives that the host no longer has.</param>
internal sealed record HostServices(
    IReadOnlyList<string> Units, IReadOnlyList<string> DefaultFiles, IReadOnlyList<string> Lost)
{
    private const string UnitFolder = "/etc/systemd/system";

    private static readonly string s_script = NodeScript.Read("host-services.sh");

    /// <exception cref="DrException">Those of <see cref="INode"/>.</exception>
    public static Task<HostServices> ReadAsync(INode node, DrTopology topology, CancellationToken cancellation) =>
        ReadAsync(node, topology, (UnitFolder, Known(node.Definition.Roles, topology)), cancellation);

    internal static async Task<HostServices> ReadAsync(
        INode node,
        DrTopology topology,
        (string UnitFolder, List<AuxiliaryService> Known) wanted,
        CancellationToken cancellation)
    {
        var services = wanted.Known.Select(service => string.Join(' ', service.Files!.Prepend(service.Unit)));
        var command = new ObservingCommand("sh", ["-c", s_script, "zabbixdr", wanted.UnitFolder, .. services])
        {
            IsQuick = true,
            User = topology.Postgres?.MonitorUser is null ? "root" : null,
            Title = "a script that lists the enabled services",
        };
        var found = (await node.RunAsync(command, cancellation).ConfigureAwait(false)).Lines
            .Select(line => line.Split(' ', 2)).ToLookup(words => words[0], words => words[^1], StringComparer.Ordinal);
        var daemons = found["daemon"].Where(unit => HasNoServer(node.Definition.Roles) && !IsKnown(unit, topology));
        return new([.. found["service"].Union(daemons).Where(IsUnitName)], [.. found["default"].Distinct()], []);
    }

    /// <summary>The services of an archived node that a rebuild can bring back, because it has their files.</summary>
    /// <param name="node">The node in its archive.</param>
    /// <param name="defaultFiles">
    /// The files that are known to be those of packages. An archive from before format 3 does not tell.
    /// </param>
    public static List<string> In(ManifestNode node, DrTopology topology, IReadOnlyCollection<string> defaultFiles)
    {
        var (known, tree) = (Known(node.Roles, topology), new PathTree(node.Entries));
        var units = node.Services?.Units
            ?? (node.Facts?.EnabledUnits ?? []).Select(unit => unit.Trim()).Where(unit => Find(unit) is not null);
        return [.. units.Where(IsUnitName).Where(IsArchived)];

        AuxiliaryService? Find(string unit) => known.Find(service => service.Is(unit));

        bool IsArchived(string unit) => Find(unit)?.Files switch
        {
            null => tree[$"{UnitFolder}/{unit}"] is not null,
            [] => true,
            var files => HasOwnFile(new PathPatterns(files.Select(tree.PlaceOf))),
        };

        bool HasOwnFile(PathPatterns settings) => node.Entries.Where(entry => settings.Include(entry.Path))
            .Any(entry => tree[tree.Resolve(entry.Path)]?.Sha256 is { } sum && !defaultFiles.Contains(sum));
    }

    /// <summary>The wanted units that are not present. php8.4-fpm.service stands in for php8.2-fpm.service.</summary>
    public static List<string> Missing(IEnumerable<string> wanted, IEnumerable<string> present, DrTopology topology)
    {
        var services = AuxiliaryService.Of(topology);
        return [.. wanted.ExceptBy(present.Select(KindOf), KindOf)];

        string KindOf(string unit) => services.FirstOrDefault(service => service.Is(unit))?.Unit ?? unit;
    }

    /// <summary>The paths of the units and settings of some services in an archive, with the files they name.</summary>
    public static PathPatterns PathsOf(IReadOnlyList<string> units, ManifestNode archived, DrTopology topology)
    {
        var services = AuxiliaryService.Of(topology).Where(service => units.Any(service.Is));
        var tree = new PathTree(archived.Entries);
        List<string> paths =
        [
            .. services.SelectMany(service => (service.Files ?? []).Append(service.Settings)).OfType<string>(),
            .. units.SelectMany(unit => new[] { $"{UnitFolder}/{unit}", $"{UnitFolder}/{unit}.d" }),
            .. units.Select(unit => $"/usr/lib/systemd/system/{unit}"),
        ];
        paths = [.. paths.Union(paths.Select(tree.Resolve))];
        while (archived.References?.NamedBy(new PathPatterns(paths)).Except(paths).ToList() is [_, ..] named)
        {
            paths.AddRange(named);
        }

        return new PathPatterns(paths);
    }

    public static bool IsKnown(string unit, DrTopology topology) =>
        AuxiliaryService.Of(topology).Any(service => service.Is(unit));

    /// <summary>Whether no role of a node has a service that is watched by its own rules.</summary>
    public static bool HasNoServer(IEnumerable<NodeRole> roles) =>
        roles.All(role => role is NodeRole.Frontend or NodeRole.Proxy);

    /// <summary>Whether what was read from a manifest has all its parts.</summary>
    public bool IsWhole() =>
        new[] { Units, DefaultFiles, Lost }.All(texts => texts?.All(text => text is not null) is true);

    // The pooler that the topology names is watched with its PostgreSQL server.
    private static List<AuxiliaryService> Known(IReadOnlyList<NodeRole> roles, DrTopology topology) =>
    [
        .. AuxiliaryService.Of(topology).Where(service => service.Files is not null)
            .Where(service => service.Unit != topology.Pooler?.Unit || !roles.Contains(NodeRole.Postgres)),
    ];

    private static bool IsUnitName(string unit) => SafeName.Is(unit, "@");
}
