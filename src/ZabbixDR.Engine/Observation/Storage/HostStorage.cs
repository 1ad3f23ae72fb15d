using System.Net;
using ZabbixDR.Engine.PgBackRest.Repository;

namespace ZabbixDR.Engine.Observation.Storage;

/// <summary>Where something is stored, seen from a database host. The safest place comes last.</summary>
internal enum StoragePlace
{
    /// <summary>On a disk that also holds the data or the WAL.</summary>
    DatabaseDisk,

    /// <summary>On the same host, and not known to share a disk with the database.</summary>
    SameHost,

    Elsewhere,
}

/// <summary>
/// The storage of a single server's host, which decides what is lost with that host. A repository's key "site" does
/// not count: it is only a claim.
/// </summary>
/// <param name="Host">The database host.</param>
/// <param name="Database">The devices of the data directory and of pg_wal.</param>
/// <param name="Paths">The devices of the other paths that were read.</param>
internal sealed record HostStorage(
    DrTopology Topology,
    NodeReading Host,
    IReadOnlyList<StorageDevice> Database,
    IReadOnlyDictionary<string, StorageDevice> Paths)
{
    /// <summary>The place of the safest repository; that of the database if there is none.</summary>
    public StoragePlace OfRepositories => RepositoryRules.In(Topology).Select(PlaceOf).DefaultIfEmpty().Max();

    public bool IsLostWithHost => OfRepositories != StoragePlace.Elsewhere;

    /// <summary>Reads the devices of the database, of the repositories and of further paths.</summary>
    /// <exception cref="DrException">Those of <see cref="INode"/>.</exception>
    public static async Task<HostStorage> ReadAsync(
        DeploymentState state, INode node, IEnumerable<string> others, CancellationToken cancellation)
    {
        var topology = state.Topology;
        var data = (await new SettingsReader(topology, node, cancellation).PathsAsync().ConfigureAwait(false))
            .PostgresDataDirectory!;
        var paths = RepositoryRules.In(topology).Where(one => IsPathOn(one, node.Name)).Select(one => one.Path)
            .Union(others).ToList();

        // Only its owner can follow pg_wal if it is a link.
        var user = topology.Postgres is { MonitorUser: null } postgres ? postgres.User : null;
        var devices = await StorageDevice.ReadAsync(node, [data, $"{data}/pg_wal", .. paths], user, cancellation)
            .ConfigureAwait(false);
        return new(topology, state.Node(node.Name), [.. devices.Take(2)], paths.Zip(devices.Skip(2)).ToDictionary());
    }

    /// <summary>Whether the topology alone shows that a repository is on another host than the database.</summary>
    public static bool IsElsewhere(RepositorySettings repository, NodeReading host) => repository switch
    {
        { Host: { } name } when name != host.Name => true,
        { Type: RepositoryType.S3 } => !IsOwn(host, S3Address.Of(repository).Host),
        { Server: { } server } => !IsOwn(host, server),
        _ => repository.Type != RepositoryType.Posix,
    };

    public StoragePlace PlaceOf(RepositorySettings repository) => repository switch
    {
        _ when IsPathOn(repository, Host.Name) => PlaceOf(repository.Path),
        _ when IsElsewhere(repository, Host) => StoragePlace.Elsewhere,
        _ => StoragePlace.SameHost,
    };

    public StoragePlace PlaceOf(string path) => Paths[path] switch
    {
        var device when Database.Any(own => own.Parts.Intersect(device.Parts).Any()) => StoragePlace.DatabaseDisk,
        { FileServer: { } server } when !IsOwn(Host, server) => StoragePlace.Elsewhere,
        _ => StoragePlace.SameHost,
    };

    /// <summary>A place in words, after "is".</summary>
    public string Describe(StoragePlace place) => place switch
    {
        StoragePlace.DatabaseDisk => "on the database's own disk",
        StoragePlace.SameHost => $"on other storage of {Host}",
        _ => "on another host",
    };

    /// <summary>What the loss of the host would cost now, as the object of "loses".</summary>
    public string Loss(PgArchiver? archiver) => (OfRepositories, archiver) switch
    {
        _ when Topology.PgBackRest is null => "everything: there is no repository",
        (StoragePlace.DatabaseDisk, _) => "everything: the backups are on the database's own disk",
        (StoragePlace.SameHost, _) => $"everything, unless the disk with the backups survives the loss of {Host}",
        (_, null) => "the WAL that is not archived yet",
        (_, { ArchiveMode: PgArchiveMode.Off }) => "all changes since the last backup: archive_mode is off",
        (_, { LastArchivedTime: { } last }) =>
            $"the commits of the last {Ages.Text(archiver.ObservedAt - last)}, which are not archived yet",
        _ => "the WAL that is not archived yet: none has been archived since the statistics were reset",
    };

    private static bool IsPathOn(RepositorySettings repository, string node) =>
        repository.Type.IsFileSystem() && (repository.Host ?? node) == node;

    private static bool IsOwn(NodeReading host, string name) => name == "localhost" || host.IsCalled(name)
        || (IPAddress.TryParse(name, out var at) && IPAddress.IsLoopback(at));
}
