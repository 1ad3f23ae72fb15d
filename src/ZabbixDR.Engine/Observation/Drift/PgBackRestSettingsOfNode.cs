using System.Net;
using ZabbixDR.Engine.PgBackRest.Config;

namespace ZabbixDR.Engine.Observation.Drift;

/// <summary>Takes the settings that are compared out of pgBackRest's configuration.</summary>
internal sealed class PgBackRestSettingsOfNode(DrTopology topology, DrTopologyNode node, string text)
{
    public const string FileId = "pgbackrest.configFile";
    public const string DataDirectory = "pgbackrest.dataDirectory";

    // The topology has no key for these, so they are compared only between the hosts and the archive.
    private static readonly string[] s_places = ["azure-account", "azure-container", "gcs-bucket", "sftp-host"];

    private readonly PgBackRestSettings _stated = topology.PgBackRest!;
    private readonly ConfigurationText _options = ConfigurationText.Parse(text);

    public IEnumerable<(RepositorySettings Stated, PgBackRestFile File)> Repositories =>
        RepositoryHost.ReachedBy(topology, node).Select(repository => (repository, FileOf(repository.Number)));

    private bool IsServer => node.Roles.Contains(NodeRole.Postgres);

    public IEnumerable<Setting> Settings(NodePaths paths)
    {
        var (stanza, file) = (_stated.Stanza, FileOf(_stated.Repository.Number));
        var stanzas = file.Stanzas.Count == 0 ? null : string.Join(", ", file.Stanzas);
        yield return Setting.OfKey(
            "pgbackrest.stanza", Agreement.Repositories, stanza, file.Stanzas.Contains(stanza) ? stanza : stanzas);
        if (IsServer && file.DataDirectories.TryGetValue(stanza, out var directory))
        {
            yield return Setting.OfKey(
                DataDirectory, Agreement.Paths, paths.PostgresDataDirectory!.TrimEnd('/'), directory.TrimEnd('/'));
        }

        // A further repository adds backups, and takes none away.
        var numbers = _stated.Repositories.Select(repository => repository.Number).Order().ToList();
        var further = file.Repositories.Except(numbers).ToList();
        var listed = further.Count > 0 ? string.Join(", ", numbers) : null;
        yield return new(
            "the list of repositories", Agreement.Repositories, listed, string.Join(", ", file.Repositories))
        {
            IsTolerated = true,
        };
        foreach (var setting in _stated.Repositories.SelectMany(Of).Concat(further.Select(one => Place(one, null))))
        {
            yield return setting;
        }
    }

    /// <summary>The keys. The function gives a secret of the topology, or null if it is not known.</summary>
    public IEnumerable<Setting> Keys(Func<SecretReference?, string?> secret)
    {
        return RepositoryHost.ReachedBy(topology, node).SelectMany(IEnumerable<Setting> (repository) =>
        [
            .. Key(repository, "cipher-pass", repository.CipherPass),
            .. Key(repository, "s3-key", repository.Key),
            .. Key(repository, "s3-key-secret", repository.KeySecret),
            .. Key(repository, "azure-key", null),
        ]);

        IEnumerable<Setting> Key(RepositorySettings repository, string option, SecretReference? stated) =>
            Setting.OfSecret(
                $"repo{repository.Number}-{option}",
                Agreement.RepositoryKeys,
                Option(repository.Number, option),
                secret(stated));
    }

    private IEnumerable<Setting> Of(RepositorySettings repository)
    {
        var (number, file) = (repository.Number, FileOf(repository.Number));
        if (repository.Host is { } host && host != node.Name)
        {
            // Only the repository host knows the path. Another repository host knows nothing of this repository.
            var (stated, actual) = (topology.Nodes.First(one => one.Name == host).Address, file.RepositoryHost);
            stated = actual is not null && Label(actual) == Label(host) ? actual : stated;
            var mayBeAlias = actual is not null && MayBeSame(actual, stated);
            return IsServer ? [Part("host", "repository.host", stated, actual) with { IsTolerated = mayBeAlias }] : [];
        }

        // The servers reach a repository without a host by themselves.
        if (repository.Host is null && !IsServer && RepositoryHost.IsHost(topology, node))
        {
            return [];
        }

        Setting[] bucket = repository.Bucket is null ? [] :
        [
            Part("bucket", "repository.bucket", repository.Bucket, file.Bucket),
            Part(
                "endpoint",
                null,
                At(repository.Endpoint, repository.StoragePort ?? file.StoragePort),
                At(file.Endpoint, file.StoragePort)),
        ];
        var cipher = Part("storage", "cipherPass", Cipher(repository.CipherPass is not null), Cipher(file.IsEncrypted));
        return
        [
            Place(number, repository),
            .. bucket,
            .. from option in s_places
               let value = Option(number, option)
               where value is not null
               let isSecret = PgBackRestFile.IsSecret($"repo{number}-{option}")
               select Part(option, null, null, value) with { IsSecret = isSecret },
            cipher with { Subject = Agreement.RepositoryKeys, IsTolerated = file.IsEncrypted },
        ];

        Setting Part(string name, string? id, string? expected, string? value) =>
            new($"the {name} of repository {number}", Agreement.Repositories, expected, value)
            {
                CheckId = id is null ? null : $"pgbackrest.{id}",
                Repository = number,
            };

        static string Cipher(bool isEncrypted) => isEncrypted ? "encrypted" : "not encrypted";
    }

    // An endpoint may be a host or a URL, and a port in it counts before the option.
    private static string? At(string? endpoint, int? port) => endpoint?.Split("://")[^1].Split('/')[0] switch
    {
        null => null,
        var host when host.Contains(':', StringComparison.Ordinal) => host,
        var host => $"{host}:{port ?? 443}",
    };

    // A name and an IP address cannot be compared without DNS, which may be lost with the site.
    private static bool MayBeSame(string one, string other) =>
        IPAddress.TryParse(one, out _) != IPAddress.TryParse(other, out _) || Label(one) == Label(other);

    private static string Label(string host) =>
        IPAddress.TryParse(host, out _) ? host : host.Split('.')[0].ToUpperInvariant();

    private Setting Place(int number, RepositorySettings? repository)
    {
        var file = FileOf(number);
        var path = Folder(file.RepositoryPath);
        var stated = repository is null ? null : $"{repository.Type.OptionValue()} {Folder(repository.Path)}";
        var isProtected = HostOptions.IsProtectedType(file.RepositoryType);

        // With a repository host, pgBackRest takes the type and the path from there.
        var actual = file.RepositoryHost is { } host ? $"on {host}" : $"{file.RepositoryType} {path}";
        return new(
            $"repository {number}", Agreement.Repositories, stated, file.Repositories.Contains(number) ? actual : null)
        {
            CheckId = repository is null ? null : "pgbackrest.repository",
            Repository = number,

            // Topology files of earlier releases say posix for each type but s3.
            IsTolerated = isProtected && stated == $"posix {path}",
            Cure = isProtected ? $"correct the options of repo{number} in its pgBackRest file" : null,
        };

        static string Folder(string name) => $"/{name.Trim('/')}";
    }

    private string? Option(int number, string name) =>
        _options.InEffect(_stated.Stanza, "backup", $"repo{number}-{name}");

    private PgBackRestFile FileOf(int number) => PgBackRestFile.Parse(text, _stated.Stanza, number);
}
