using System.Security.Cryptography;
using ZabbixDR.Engine.Nodes.Secrets;
using ZabbixDR.Engine.PgBackRest.Repository;

namespace ZabbixDR.Engine.Observation.Drift;

/// <summary>Reads the settings of one node. A service whose files cannot be read hides no other one.</summary>
internal sealed partial class ReadNodeSettings
{
    public const string ZabbixPassword = "Zabbix's DBPassword";
    public const string EtcdAddress = "the address in etcd's peer URL";

    private const string VersionId = "postgres.version";
    private const string ConfigId = "postgres.configDirectory";

    private const string StandbyCure =
        "finish its upgrade: a standby needs an empty data directory, so move the old one aside";

    private readonly List<Setting> _settings = [];
    private readonly List<CertificateFile> _certificates = [];
    private readonly List<(string, DrException)> _unread = [];
    private readonly DrTopology _topology;
    private readonly INode _node;
    private readonly NodePaths _paths;
    private readonly SettingsReader _files;
    private readonly CancellationToken _cancellation;
    private PgBackRestSettingsOfNode? _pgBackRest;

    private ReadNodeSettings(
        DrTopology topology, INode node, NodePaths paths, SettingsReader files, CancellationToken cancellation) =>
        (_topology, _node, _paths, _files, _cancellation) = (topology, node, paths, files, cancellation);

    private SecretReader? Secrets { get; init; }

    /// <summary>Reads the places and versions on the servers, without passwords, keys and certificates.</summary>
    public static Task<NodeSettings[]> OnServersAsync(DeploymentSession deployment, CancellationToken cancellation) =>
        Task.WhenAll(deployment.Nodes.With(NodeRole.Postgres)
            .Select(node => RunAsync(deployment.Topology, node, null, null, cancellation)));

    /// <summary>Reads the state for a change, and those settings at the same time.</summary>
    public static async Task<DeploymentState> WithStateAsync(
        DeploymentSession deployment, StateParts parts, CancellationToken cancellation)
    {
        var state = ReadDeployment.ForChangeAsync(deployment, parts, cancellation);
        var hosts = OnServersAsync(deployment, cancellation);
        await Task.WhenAll(state, hosts).ConfigureAwait(false);
        return (await state.ConfigureAwait(false)).With(new() { Hosts = await hosts.ConfigureAwait(false) });
    }

    /// <summary>Reads all settings on a host, once for the checks of one run.</summary>
    public static Task<NodeSettings> WithCredentialsAsync(
        DeploymentSession deployment, INode node, CancellationToken cancellation) => SharedReads.ReadAsync(
        (typeof(NodeSettings), node.Name),
        stop => RunAsync(deployment.Topology, node, null, deployment.Secrets, stop),
        cancellation);

    /// <param name="archive">The archived files; null to read those of the host.</param>
    /// <param name="secrets">The topology's secrets; null to leave out passwords, keys and certificates.</param>
    public static async Task<NodeSettings> RunAsync(
        DrTopology topology, INode node, IArchivedFiles? archive, SecretReader? secrets, CancellationToken cancellation)
    {
        var files = new SettingsReader(topology, node, cancellation, archive);
        var (paths, failure) = await DrException.TryAsync(files.PathsAsync).ConfigureAwait(false);
        if (paths is null)
        {
            return new NodeSettings(node.Definition, []) { Unread = [("node.reachable", failure!)] };
        }

        var reader = new ReadNodeSettings(topology, node, paths, files, cancellation) { Secrets = secrets };
        return await reader.ReadAsync(hasData: archive is null).ConfigureAwait(false);
    }

    private async Task<NodeSettings> ReadAsync(bool hasData)
    {
        var (roles, hasCredentials) = (_node.Definition.Roles, Secrets is not null);
        var isServer = roles.Contains(NodeRole.Postgres) && _topology.Postgres is not null;
        var (fileId, readFile, cure) = _topology.Layout().Choose<(string, Func<Task>, string)>(
            cluster: (PatroniSettingsOfNode.FileId, PatroniAsync, StandbyCure),
            singleServer: (ConfigId, PostgresAsync, "finish its upgrade"));
        var hasPgBackRest = _topology is { PgBackRest: not null, Postgres: not null }
            && RepositoryHost.Works(_topology, _node.Definition);
        (bool Applies, string Id, Func<Task> Read)[] parts =
        [
            (isServer, fileId, readFile),
            (isServer && hasData, VersionId, () => VersionAsync(cure)),
            (hasPgBackRest, PgBackRestSettingsOfNode.FileId, PgBackRestAsync),
            (hasPgBackRest, "pgbackrest.repository", ExportsAsync),
            (isServer, PatroniSettingsOfNode.DataDirectory, FollowLinksAsync),
            (isServer && hasCredentials && _topology.Pooler is not null, "pooler.configFile", PoolerAsync),
            (roles.Contains(NodeRole.Etcd) && hasCredentials, "etcd.unit", EtcdAsync),
            (roles.Contains(NodeRole.ZabbixServer) && hasCredentials, "zabbix.serverConfigFile", ZabbixAsync),
        ];
        foreach (var (_, id, read) in parts.Where(part => part.Applies))
        {
            try
            {
                await read().ConfigureAwait(false);
            }
            catch (DrException failure)
            {
                _unread.Add((id, failure));
                if (failure.IsAway)
                {
                    break;
                }
            }
        }

        return new NodeSettings(_node.Definition, _settings)
        {
            Certificates = _certificates,
            Repositories = [.. _pgBackRest?.Repositories ?? []],
            Unread = _unread,
        };
    }

    private async Task PatroniAsync()
    {
        var (path, patroni) = await _files.FindPatroniAsync().ConfigureAwait(false);
        if (patroni is null)
        {
            _settings.Add(Setting.OfKey(PatroniSettingsOfNode.FileId, Agreement.None, path, null));
            return;
        }

        var settings = PatroniSettingsOfNode.Of(_topology, _node.Definition, _paths, patroni);
        if (Secrets is null)
        {
            Add(settings, patroni.Files);
            return;
        }

        var (unit, file) = (await _files.UnitAsync(_paths.PatroniUnit).ConfigureAwait(false), patroni.File);
        Add(
            settings.Concat(PatroniSettingsOfNode.Logins(_topology, patroni, StatedSecret)),
            [.. patroni.Files, .. _files.FilesOf(unit, _paths.PatroniUnit)]);
        if (file.EtcdUsesTls)
        {
            await AddAsync(CertificateUse.EtcdServer, isAuthority: true, patroni.User, file.EtcdCaFile)
                .ConfigureAwait(false);
            await AddAsync(
                CertificateUse.EtcdClient, isAuthority: false, patroni.User, file.EtcdCertFile, file.EtcdKeyFile)
                .ConfigureAwait(false);
        }
    }

    // Debian's postgresql.conf names the data directory. An old one would start the server on data that was given up.
    private async Task PostgresAsync()
    {
        var folder = _paths.PostgresConfigDirectory!.TrimEnd('/');
        var path = $"{folder}/postgresql.conf";
        var text = await _files.ReadAsync(path, _topology.Postgres!.User).ConfigureAwait(false);
        Add([Setting.OfKey(ConfigId, Agreement.None, folder, text is null ? null : folder)], [path]);
        if (DataDirectoryLine().Matches(text ?? "") is [.., var last])
        {
            var (stated, value) = (_paths.PostgresDataDirectory!.TrimEnd('/'), last.Groups[1].Value.TrimEnd('/'));
            Add([Setting.OfKey(PatroniSettingsOfNode.DataDirectory, Agreement.Paths, stated, value)], [path]);
        }
    }

    // A server that has lost its data has no version, and a recovery is just what it needs.
    private async Task VersionAsync(string cure)
    {
        var postgres = _topology.Postgres!;
        var text = await _files.ReadAsync($"{_paths.PostgresDataDirectory}/PG_VERSION", postgres.User)
            .ConfigureAwait(false);
        var subject = int.TryParse(text, out _) ? Agreement.Version : Agreement.None;
        _settings.Add(Setting.OfKey(VersionId, subject, $"{postgres.Version}", text?.Trim()) with { Cure = cure });
    }

    private async Task PgBackRestAsync()
    {
        const string Id = PgBackRestSettingsOfNode.FileId;
        var isServer = _node.Definition.Roles.Contains(NodeRole.Postgres);
        var user = isServer ? _topology.Postgres!.User : _topology.PgBackRest!.HostUser;
        var sources = await _files.PgBackRestWithSecretsAsync(user).ConfigureAwait(false);
        if (sources.Whole is not { } text)
        {
            _settings.Add(Setting.OfKey(Id, Agreement.None, string.Join(" or ", _paths.PgBackRestConfigFiles), null));
            return;
        }

        _pgBackRest = new PgBackRestSettingsOfNode(_topology, _node.Definition, text);
        _settings.Add(Setting.OfKey(Id, Agreement.None, sources.Path, sources.Path));
        Add(
            _pgBackRest.Settings(_paths).Concat(Secrets is null ? [] : _pgBackRest.Keys(StatedSecret)),
            [sources.Path, .. sources.Included.Select(file => file.Path)]);
    }

    // A repository that has moved to another NFS server usually keeps its path.
    private async Task ExportsAsync()
    {
        var repositories = RepositoryHost.ReachedBy(_topology, _node.Definition);
        foreach (var one in repositories.Where(repository => repository.Type == RepositoryType.Nfs))
        {
            var directory = RepositoryGuard.DirectoryOf(one);
            if (await _files.ExportAtAsync(directory).ConfigureAwait(false) is var (export, files))
            {
                var (name, stated) = ($"the export of repository {one.Number}", $"{one.Server}:{one.Export}");
                var setting = new Setting(name, Agreement.Repositories, stated.TrimEnd('/'), export.TrimEnd('/'));
                Add([setting with { Cure = $"mount {stated} there instead" }], files);
            }
        }
    }

    // One side may name the data directory through a link. That is the same directory, and no difference.
    private async Task FollowLinksAsync()
    {
        foreach (var setting in _settings.FindAll(
            one => one is { Subject: Agreement.Paths, IsAsStated: false, Value: ['/', ..] }))
        {
            var command = new ObservingCommand(
                "readlink", "-m", "--", _files.Resolve(setting.Stated!), _files.Resolve(setting.Value!))
            {
                User = _topology.Postgres!.User,
            };
            var resolved = await _node.RunAsync(command, _cancellation).ConfigureAwait(false);
            if (resolved.Lines is [var stated, var actual, ..] && stated == actual)
            {
                _settings[_settings.IndexOf(setting)] = setting with { Value = setting.Stated };
            }
        }
    }

    private async Task PoolerAsync()
    {
        var (file, unit) = await _files.FindPoolerAsync().ConfigureAwait(false);
        if (file?["auth_file"] is ['/', ..] users
            && await _files.ReadAsync(users, unit.User).ConfigureAwait(false) is { } text)
        {
            var logins = PgBouncerUsers.Entries(text).SelectMany(entry => Setting.OfSecret(
                $"PgBouncer's password for {entry.User}", Agreement.Logins, entry.Secret, role: entry.User));
            Add(logins.Select(login => login with { IsOfClient = login.Role != file["auth_user"] }), [users]);
        }
    }

    private async Task EtcdAsync()
    {
        var etcd = await _files.EtcdAsync().ConfigureAwait(false);
        var peers = etcd.Urls("initial-advertise-peer-urls").ToList();
        Add(
            peers.Take(1).Select(url => PatroniSettingsOfNode.Address(EtcdAddress, _node.Definition, url.IdnHost)),
            etcd.ConfigFile is { } file ? [file] : [.. _files.FilesOf(etcd.Unit, _paths.EtcdUnit)]);
        if (etcd.Urls("advertise-client-urls").Any(IsTls))
        {
            await AddSideAsync("", CertificateUse.EtcdServer, CertificateUse.EtcdClient).ConfigureAwait(false);
        }

        if (peers.Exists(IsTls))
        {
            await AddSideAsync("peer-", CertificateUse.EtcdPeer, CertificateUse.EtcdPeer).ConfigureAwait(false);
        }

        static bool IsTls(Uri url) => url.Scheme == Uri.UriSchemeHttps;

        async Task AddSideAsync(string prefix, CertificateUse own, CertificateUse other)
        {
            var (user, key) = (etcd.Unit.User, etcd.PathOf($"{prefix}key-file"));
            await AddAsync(own, isAuthority: false, user, etcd.PathOf($"{prefix}cert-file"), key).ConfigureAwait(false);
            await AddAsync(other, isAuthority: true, user, etcd.PathOf($"{prefix}trusted-ca-file"))
                .ConfigureAwait(false);
        }
    }

    private async Task ZabbixAsync()
    {
        if (await _files.FindZabbixAsync().ConfigureAwait(false) is var (zabbix, files))
        {
            var role = zabbix["DBUser"] ?? zabbix.Account;
            Add(Setting.OfSecret(ZabbixPassword, Agreement.Logins, zabbix["DBPassword"], role: role), files);
        }
    }

    private void Add(IEnumerable<Setting> settings, IReadOnlyList<string> files) =>
        _settings.AddRange(settings.Select(setting => setting with { Files = files }));

    private async Task AddAsync(CertificateUse use, bool isAuthority, string user, string? path, string? key = null)
    {
        var text = path is ['/', ..] ? await _files.ReadAsync(path, user).ConfigureAwait(false) : null;
        try
        {
            if (PemFiles.AllIn(text ?? "") is { Count: > 0 } content)
            {
                var stated = use == CertificateUse.EtcdServer && !isAuthority ? _topology.Etcd?.CaFile : null;
                _certificates.Add(new CertificateFile(use, isAuthority, key is null ? [path!] : [path!, key], content)
                {
                    Stated = stated is null ? null : new(use, true, [stated], PemFiles.Trust(stated).CustomTrustStore),
                });
            }
        }
        catch (Exception error) when (error is CryptographicException || FileErrors.Knows(error))
        {
            // A damaged or missing file has nothing to compare. The checks of the certificates report it.
        }
    }

    // A recovery may not need each secret of the topology, and must not fail for one that this machine lacks.
    private string? StatedSecret(SecretReference? reference)
    {
        try
        {
            return reference is null
                ? null
                : Secrets!.Read(reference, "the comparison with the nodes' files", _cancellation).Reveal();
        }
        catch (DrException)
        {
            return null;
        }
    }

    [GeneratedRegex(@"^[ \t]*data_directory[ \t=]+'(/[^'\n]*)'", RegexOptions.Multiline)]
    private static partial Regex DataDirectoryLine();
}
