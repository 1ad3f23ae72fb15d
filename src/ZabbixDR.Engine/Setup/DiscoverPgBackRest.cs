using System.Net;
using ZabbixDR.Engine.PgBackRest;
using ZabbixDR.Engine.PgBackRest.Config;

namespace ZabbixDR.Engine.Setup;

/// <summary>Discovers the stanza of the cluster, its repositories and their hosts.</summary>
internal sealed class DiscoverPgBackRest(DiscoveredDeployment found, PostgresSettings postgres)
{
    /// <summary>The settings of the first server that has a stanza. Without one, they are a proposal.</summary>
    public async Task<PgBackRestSettings> RunAsync(IEnumerable<INode> servers, CancellationToken cancellation)
    {
        // The packages install a file that has a repository and no stanza.
        string? withoutStanza = null;
        foreach (var server in servers.Prepend(found.Ssh.First).Distinct())
        {
            var text = await ReadAsync(server, postgres.User, cancellation).ConfigureAwait(false);
            if (text is not null && PgBackRestFile.Parse(text).Stanzas.Count > 0)
            {
                return await OfAsync(text, cancellation).ConfigureAwait(false);
            }

            withoutStanza ??= text;
        }

        Propose("No server has a stanza of pgBackRest", "storage that all PostgreSQL nodes share");
        found.IsRepositoryNew = true;
        return await OfAsync(withoutStanza ?? "", cancellation).ConfigureAwait(false);
    }

    /// <summary>The settings of a single server. Without a stanza of its own, they are a proposal that works.</summary>
    public async Task<PgBackRestSettings> OfSingleServerAsync(
        INode server, string archiveCommand, CancellationToken cancellation) => await OfSingleServerAsync(
        await ReadAsync(server, postgres.User, cancellation).ConfigureAwait(false) ?? "", archiveCommand, cancellation)
        .ConfigureAwait(false);

    // Any other stanza is the example of a package, or belongs to another instance.
    internal async Task<PgBackRestSettings> OfSingleServerAsync(
        string text, string archiveCommand, CancellationToken cancellation)
    {
        var all = PgBackRestFile.Parse(text);
        var archived = archiveCommand.Split(' ', '=').SkipWhile(word => word != "--stanza").ElementAtOrDefault(1);
        if (all.Stanzas.OrderBy(name => name != archived).FirstOrDefault(name => name == archived || IsOwn(all, name))
            is { } own)
        {
            return await OfAsync(text, cancellation, own).ConfigureAwait(false);
        }

        const string Usual = DraftDefaults.SingleServer;
        var stanza = all.Stanzas.Contains(Usual) ? $"{Usual}-{postgres.Port}" : Usual;
        Propose("pgBackRest has no stanza for this server", "storage on another machine");

        // A stanza can do without a section, if archive_command has its options.
        found.IsRepositoryNew = archived is null;
        return await OfAsync(text, cancellation, stanza).ConfigureAwait(false);
    }

    /// <summary>The settings for a configuration; by default of the stanza that has the data directory.</summary>
    internal async Task<PgBackRestSettings> OfAsync(string text, CancellationToken cancellation, string? stanza = null)
    {
        var all = PgBackRestFile.Parse(text);
        stanza ??= all.Stanzas.OrderBy(name => !IsOwn(all, name)).FirstOrDefault(DraftDefaults.Cluster);
        var (repositories, hostUser) = (new List<RepositorySettings>(), PgBackRestSettings.DefaultHostUser);
        var numbers = PgBackRestFile.Parse(text, stanza).Repositories;
        foreach (var number in numbers)
        {
            var (file, name) = (PgBackRestFile.Parse(text, stanza, number), default(string));
            if (file.RepositoryHost is { } address)
            {
                var usesTls = ConfigurationText.Parse(text).InEffect(stanza, null, $"repo{number}-host-type") == "tls";
                (name, hostUser, var hosted) = await ReadHostAsync(
                    address, file.RepositoryHostUser ?? hostUser, usesTls, cancellation).ConfigureAwait(false);
                file = PgBackRestFile.Parse(hosted ?? text, stanza, number);
            }

            repositories.Add(Repository(file, number, isOnly: numbers is [1]) with { Host = name });
        }

        var first = repositories[0];
        var settings = new PgBackRestSettings { Stanza = stanza, HostUser = hostUser, Repository = first };
        return numbers is not [1] ? settings with { OtherRepositories = repositories[1..] } : settings with
        {
            Repository = first with
            {
                RetentionFull = null,
                RetentionDays = null,
                RetentionDiff = null,
                CipherPass = null,
            },
            RetentionFull = first.RetentionFull,
            RetentionDays = first.RetentionDays,
            RetentionDiff = first.RetentionDiff,
            CipherPass = first.CipherPass,
        };
    }

    // The comment in the file must still be true after the set-up.
    private void Propose(string finding, string storage)
    {
        found.Warn("pgbackrest", $"{finding}, so no backup is known. To set up backups, run Connect-DrDeployment, "
            + $"and then Initialize-DrDeployment -Repository with {storage}. If another tool takes your backups, "
            + "remove the section pgbackrest from the file.");
        found.Notes["pgbackrest"] = "Initialize-DrDeployment sets up pgBackRest with these settings.";
    }

    private bool IsOwn(PgBackRestFile file, string stanza) =>
        ServerMismatch.OfPath(file, stanza, postgres.DataDirectory) is null;

    private async Task<string?> ReadAsync(INode node, string user, CancellationToken cancellation) =>
        (await PgBackRestSources.ReadAsync(node, found.Layout.PgBackRestConfigFiles, user, cancellation)
            .ConfigureAwait(false)).Whole;

    // Only the repository's host knows the path and the retention.
    private async Task<(string Name, string User, string? Text)> ReadHostAsync(
        string address, string user, bool usesTls, CancellationToken cancellation)
    {
        // Often only the hosts files of the nodes have its name.
        var (answering, _) = await found.Ssh.FindAsync([address], _ => Task.FromResult(true), cancellation)
            .ConfigureAwait(false);
        var name = IPAddress.TryParse(address, out _) ? "repository" : address.Split('.')[0];
        var host = new DiscoveredHost(name, answering?.Definition.Address ?? address, NodeRole.Repository);
        var server = !usesTls || answering is null ? null : await found.OrWarnAsync(
            "pgbackrest", "Check pgbackrest.hostUser.", () => TlsServerUnits.FindAsync(answering, cancellation))
            .ConfigureAwait(false);
        user = server?["User"] is [_, ..] own ? own : user;
        var reached = await found.AddAsync([host], cancellation).ConfigureAwait(false);
        var text = reached is not [var node] ? null : await found.OrWarnAsync(
            "pgbackrest",
            $"The repository on {address} could not be read; correct its path in the file.",
            () => ReadAsync(node, user, cancellation)).ConfigureAwait(false);
        var known = found.Hosts.First(one => one.Ip == found.Hosts[^1].Ip).Address;
        return (DiscoveredLayout.Of(found.Hosts).Nodes.First(one => one.Address == known).Name, user, text);
    }

    private RepositorySettings Repository(PgBackRestFile file, int number, bool isOnly)
    {
        var key = isOnly ? "pgbackrest.repository" : $"pgbackrest.repositories.{number}";
        var suffix = number == 1 ? "" : string.Create(CultureInfo.InvariantCulture, $"_{number}");
        var cipherKey = isOnly ? "pgbackrest.cipherPass" : $"{key}.cipherPass";

        // Where pgBackRest's backup has done the expiring, the retention may be in that command's section only.
        var retention = file.Retention.FullText is null ? file.RetentionOfBackup : file.Retention;
        if (retention.IsGuard)
        {
            found.Warn(key, $"pgBackRest removes no backup from repository {number}, as when ZabbixDR keeps backups "
                + "there. Its real retention cannot be discovered. Correct full and diff, and add keep, weekly, "
                + "monthly or yearly as they were. Until then, nothing expires.");
        }

        var repository = new RepositorySettings
        {
            Number = number,
            Type = RepositoryType.Posix,
            Path = file.RepositoryPath,
            RetentionFull = retention.Full,
            RetentionDays = retention.Days,
            RetentionDiff = file.Retention.Diff ?? file.RetentionOfBackup.Diff,
            CipherPass = file.IsEncrypted
                ? found.Secret(cipherKey, "The repository's passphrase", DraftDefaults.CipherPassVariable + suffix)
                : null,
        };
        var type = Enum.GetValues<RepositoryType>().Cast<RepositoryType?>()
            .FirstOrDefault(one => one?.OptionValue() == file.RepositoryType);
        switch (type)
        {
            case null:
                found.Warn(key, $"Repository {number} has the type {file.RepositoryType}, which is not supported.");
                break;
            case RepositoryType.S3:
                return InBucket(repository, file, key, suffix);
            case RepositoryType.Posix:
                found.Notes[key] = "If this directory is an NFS mount, use type: nfs with server, export and mount.";
                break;
            case not RepositoryType.Cifs:
                found.Notes[key] = "The address and the keys of this storage stay in pgbackrest.conf on each node.";
                break;
        }

        return repository with { Type = type ?? RepositoryType.Posix };
    }

    private RepositorySettings InBucket(RepositorySettings repository, PgBackRestFile file, string key, string suffix)
    {
        var hasKeys = file.KeyType is null or RepositorySettings.SharedKeys;
        return repository with
        {
            Type = RepositoryType.S3,
            Endpoint = file.Endpoint,
            Bucket = file.Bucket,
            Region = file.Region,
            Key = hasKeys ? found.Secret($"{key}.key", "The access key", $"BACKUP_S3_KEY{suffix}") : null,
            KeySecret = hasKeys ? found.Secret($"{key}.keySecret", "Its secret", $"BACKUP_S3_SECRET{suffix}") : null,
            KeyType = file.KeyType,
            Role = file.Role,
            UriStyle = file.UriStyle,
            StoragePort = file.StoragePort,
            CaFile = file.StorageCaFile,
            VerifyTls = file.VerifiesTls ? null : false,
        };
    }
}
