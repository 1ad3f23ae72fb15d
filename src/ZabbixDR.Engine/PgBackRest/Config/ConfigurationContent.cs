namespace ZabbixDR.Engine.PgBackRest.Config;

/// <summary>The content of a node's pgbackrest.conf according to the topology.</summary>
internal static class ConfigurationContent
{
    private const string Global = ConfigurationText.Global;
    private const int DefaultPort = 5432;

    /// <summary>The options.</summary>
    /// <param name="settings">The topology's pgBackRest section.</param>
    /// <param name="postgres">The topology's PostgreSQL section.</param>
    /// <param name="place">The repositories and servers that pgBackRest on this node uses.</param>
    /// <param name="secret">Finds a secret. The second argument says what it is for.</param>
    public static IReadOnlyList<ConfigurationEntry> Of(
        PgBackRestSettings settings,
        PostgresSettings postgres,
        ConfigurationPlace place,
        Func<SecretReference, string, string> secret) =>
    [
        .. place.Own.SelectMany(repository => OfRepository(repository, secret)),
        .. place.Hosted.SelectMany(hosted => OfHosted(hosted, isOnly: settings.OtherRepositories.Count == 0, secret)),
        .. OfOptions(settings.Options, areSeveral: settings.OtherRepositories.Count > 0),
        .. place.Servers.SelectMany(
            (server, index) => OfServer(settings.Stanza, postgres, server, server.Number ?? index + 1)),
    ];

    /// <summary>A new file with these options.</summary>
    public static ConfigurationText Whole(IEnumerable<ConfigurationEntry> entries)
    {
        var text = ConfigurationText.Parse(
            "# Written by ZabbixDR from the topology file: Install-PgBackRestConfiguration.\n");
        foreach (var entry in entries)
        {
            text.Set(entry.Section, entry.Name, entry.Value);
        }

        return text;
    }

    // pgBackRest asks the host for the passphrase. With several repositories, info (2.55.1, infoRender) records how
    // each one is encrypted before it has asked all hosts, and then cannot read a hosted repository.
    private static IEnumerable<ConfigurationEntry> OfHosted(
        ConfigurationPlace.HostedRepository hosted, bool isOnly, Func<SecretReference, string, string> secret)
    {
        var (prefix, host) = ($"repo{hosted.Repository.Number}", hosted.Host);
        return
        [
            new(Global, $"{prefix}-host", hosted.KnownAs ?? host.Address, $"nodes.{host.Name}.address", false),
            new(Global, $"{prefix}-host-user", hosted.User, "pgbackrest.hostUser", IsDefault: false)
            {
                IsImplied = hosted.UsesTls || hosted.User == "pgbackrest",
            },
            .. isOnly ? [] : OfCipher(hosted.Repository, secret),
        ];
    }

    private static IEnumerable<ConfigurationEntry> OfCipher(
        RepositorySettings repository, Func<SecretReference, string, string> secret)
    {
        if (repository.CipherPass is not { } reference)
        {
            return [];
        }

        var pass = secret(reference, PurposeOf(repository, "the passphrase"));
        ConfigurationEntry Option(string name, string value) =>
            new(Global, $"repo{repository.Number}-{name}", value, "pgbackrest.cipherPass", IsDefault: false);
        return [Option("cipher-type", "aes-256-cbc"), Option("cipher-pass", pass)];
    }

    private static string PurposeOf(RepositorySettings repository, string what) =>
        $"{what} of pgBackRest's repository {repository.Number}";

    private static IEnumerable<ConfigurationEntry> OfServer(
        string stanza, PostgresSettings postgres, ConfigurationPlace.Server server, int number)
    {
        ConfigurationEntry Option(string name, string value, string key) =>
            new(stanza, $"pg{number}-{name}", value, key, IsDefault: false);
        ConfigurationEntry[] remote = server is { Host: { } host, User: { } user }
            ?
            [
                Option("host", server.KnownAs ?? host.Address, $"nodes.{host.Name}.address"),
                Option("host-user", user, "postgres.user") with { IsImplied = user == "postgres" },
            ]
            : [];
        return
        [
            .. remote,
            Option("path", server.DataDirectory, "postgres.dataDirectory"),
            Option("port", Text(postgres.Port), "postgres.port") with { IsImplied = postgres.Port == DefaultPort },
            Option("socket-path", postgres.SocketDirectory, "postgres.socketDirectory") with
            {
                // Without the option, libpq's default counts. It is this one in the packages of Debian and PGDG.
                IsImplied = postgres.SocketDirectory.TrimEnd('/') is "/var/run/postgresql" or "/run/postgresql",
            },
        ];
    }

    public static IEnumerable<ConfigurationEntry> OfRepository(
        RepositorySettings repository, Func<SecretReference, string, string> secret)
    {
        ConfigurationEntry? Option(string name, string? value, string key)
        {
            var fullKey = key.Contains('.', StringComparison.Ordinal) ? key : $"pgbackrest.repository.{key}";
            return value is null
                ? null
                : new(Global, $"repo{repository.Number}-{name}", value, fullKey, IsDefault: false);
        }

        string? Secret(SecretReference? reference, string what) =>
            reference is null ? null : secret(reference, PurposeOf(repository, what));
        // Without bundles, each of the database's files costs a request. Over SFTP, a restore (2.55.1) also leaves each
        // one open, until the server's limit of open files ends it.
        var isRemote = !repository.Type.IsFileSystem();
        var bundled = isRemote ? Option("bundle", "y", "bundle")! with { IsDefault = true } : null;
        var type = repository.Type.OptionValue();
        return
        [
            .. new[]
            {
                Option("type", type, "type")! with { IsImplied = type == "posix" },
                Option("path", repository.Path, repository.Type == RepositoryType.Nfs ? "mount" : "path"),
                Option("s3-endpoint", repository.Endpoint, "endpoint"),
                Option("s3-bucket", repository.Bucket, "bucket"),
                Option("s3-region", repository.Region, "region"),
                Option("s3-key-type", repository.KeyType, "keyType"),
                Option("s3-role", repository.Role, "role"),
                Option("s3-key", Secret(repository.Key, "the access key"), "key"),
                Option("s3-key-secret", Secret(repository.KeySecret, "the secret key"), "keySecret"),
                Option("s3-uri-style", repository.UriStyle, "uriStyle"),
                Option("storage-port", Text(repository.StoragePort), "storagePort"),
                Option("storage-ca-file", repository.CaFile, "caFile"),
                Option("storage-verify-tls", Text(repository.VerifyTls), "verifyTls"),
                Option("bundle", Text(repository.Bundle), "bundle") ?? bundled,
                Option("block", Text(repository.Block), "block"),
            }.OfType<ConfigurationEntry>(),
            .. OfRetention(repository),
            .. OfCipher(repository, secret),
        ];
    }

    // The type says what the number counts, so neither is set without the other.
    private static IEnumerable<ConfigurationEntry> OfRetention(RepositorySettings repository)
    {
        ConfigurationEntry Option(string name, string value, string key) => new(
            Global,
            $"repo{repository.Number}-retention-{name}",
            value,
            $"pgbackrest.retention.{(repository.KeepsBackups ? "keep" : key)}",
            IsDefault: false);
        var retention = Retention.InFileOf(repository);
        if (retention.Full is { } full)
        {
            yield return Option("full", Text(full), "full");
            yield return Option("full-type", "count", "full") with { IsImplied = true };
        }
        else if (retention.Days is { } days)
        {
            yield return Option("full", Text(days), "days");
            yield return Option("full-type", "time", "days");
        }

        if (retention.Diff is { } diff)
        {
            yield return Option("diff", Text(diff), "diff");
        }
    }

    // An option that the topology does not set gets the default given here, or none.
    private static IEnumerable<ConfigurationEntry> OfOptions(PgBackRestOptions options, bool areSeveral)
    {
        ConfigurationEntry? Option(string name, string? value, string key, string? otherwise = null) =>
            (value ?? otherwise) is { } text
                ? new(Global, name, text, $"pgbackrest.{key}", IsDefault: value is null)
                : null;
        var zstdLevel = options.CompressType is null or "zst" ? "3" : null;
        return new[]
        {
            Option("process-max", Text(options.ProcessMax), "processMax", "4"),
            Option("start-fast", Text(options.StartFast), "startFast", "y"),
            Option("delta", Text(options.Delta), "delta", "y"),
            Option("compress-type", options.CompressType, "compressType", "zst"),
            Option("compress-level", Text(options.CompressLevel), "compressLevel", zstdLevel),
            Option("archive-async", Text(options.ArchiveAsync), "archiveAsync", areSeveral ? "y" : null),
            Option("archive-timeout", Seconds(options.ArchiveTimeout), "archiveTimeout"),
            Option("io-timeout", Seconds(options.IoTimeout), "ioTimeout"),
            Option("protocol-timeout", Seconds(options.ProtocolTimeout), "protocolTimeout"),
            Option("log-path", options.LogPath, "logPath"),
            Option("lock-path", options.LockPath, "lockPath"),
            Option("spool-path", options.SpoolPath, "spoolPath"),
            Option("log-level-console", options.LogLevelConsole, "logLevelConsole", "info"),
            Option("log-level-file", options.LogLevelFile, "logLevelFile", "detail"),
        }.OfType<ConfigurationEntry>();
    }

    private static string? Seconds(TimeSpan? time) =>
        time is { } value ? Text((int)Math.Ceiling(value.TotalSeconds)) : null;

    private static string? Text(bool? flag) => flag switch
    {
        true => "y",
        false => "n",
        null => null,
    };

    private static string? Text(int? number) => number is { } value ? Text(value) : null;

    private static string Text(int number) => number.ToString(CultureInfo.InvariantCulture);
}
