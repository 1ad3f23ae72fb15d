using ZabbixDR.Engine.PgBackRest;
using ZabbixDR.Engine.PgBackRest.Config;
using ZabbixDR.Engine.PgBackRest.Repository;
using ZabbixDR.Engine.Store;

namespace ZabbixDR.Engine.Deployment;

/// <summary>A repository of the topology as a place of the store. An instance serves one command.</summary>
internal sealed class CopiesInRepository(DeploymentSession deployment, RepositorySettings repository) : IRepositoryPlace
{
    private Task<RepositoryFiles>? _files;
    private IReadOnlyList<PlacedFile>? _listed;

    public string Name => $"repository#{repository.Number}";

    private string Stanza => deployment.PgBackRest.Stanza;

    /// <summary>The places of a deployment. The profile Observe has neither their logins nor the key.</summary>
    public static IReadOnlyList<IRepositoryPlace> Of(DeploymentSession deployment) =>
        deployment.Topology
            is { Configuration.InRepository: true, Postgres.MonitorUser: null, PgBackRest: { } settings }
            ? [.. settings.Repositories.Select(one => new CopiesInRepository(deployment, one))]
            : [];

    /// <summary>pgBackRest's configuration on a node, with its included files. It is empty if there is none.</summary>
    public static async Task<ConfigurationText> ReadConfigurationAsync(
        DeploymentSession deployment, INode node, CancellationToken cancellation)
    {
        var sources = await deployment.SettingsOf(node, cancellation).PgBackRestWithSecretsAsync()
            .ConfigureAwait(false);
        return ConfigurationText.Parse(sources.Whole ?? "");
    }

    public async Task<IReadOnlyList<PlacedFile>> ListAsync(CancellationToken cancellation)
    {
        var files = await ReachAsync(cancellation).ConfigureAwait(false);
        return _listed ??= await files.ListAsync(Stanza, cancellation).ConfigureAwait(false);
    }

    public async Task<IReadOnlyList<DateTimeOffset>> ListBackupTimesAsync(CancellationToken cancellation)
    {
        var node = (await ReachAsync(cancellation).ConfigureAwait(false)).Node;
        var read = await deployment.PgBackRest.ReadAsync(node, repository.Number, cancellation).ConfigureAwait(false);
        return read.Failures is [var failure, ..] ? throw failure : [.. read.Backups.Select(set => set.StoppedAt)];
    }

    // The temporary folder may be in memory, and that of the archives has room for one.
    public async Task<FileStream> OpenAsync(string path, CancellationToken cancellation)
    {
        var (files, file) = await FindAsync(path, cancellation).ConfigureAwait(false);
        var own = deployment.Topology.Configuration!.Directory;
        var folder = Directory.Exists(own) ? own : Path.GetTempPath();
        try
        {
            return await files.OpenAsync(file, folder, cancellation).ConfigureAwait(false);
        }
        catch (Exception error) when (FileErrors.Knows(error))
        {
            throw FileErrors.From($"Fetching {file.Name}", folder, error);
        }
    }

    public async Task<string> PutAsync(string name, Stream content, ChangePermit permit, CancellationToken cancellation)
    {
        var files = await ReachAsync(cancellation).ConfigureAwait(false);
        var control = () => FirstAsync(deployment.Nodes.With(NodeRole.Postgres), ReadControlAsync, cancellation);
        var node = await deployment.Nodes.ChangingAsync(files.Node, permit, cancellation).ConfigureAwait(false);
        _listed = null;
        return (await files.PutAsync(node, Stanza, name, content, control, cancellation).ConfigureAwait(false)).Path;
    }

    public async Task RemoveAsync(string path, ChangePermit permit, CancellationToken cancellation)
    {
        var (files, file) = await FindAsync(path, cancellation).ConfigureAwait(false);
        var node = await deployment.Nodes.ChangingAsync(files.Node, permit, cancellation).ConfigureAwait(false);
        await files.RemoveAsync(node, file, cancellation).ConfigureAwait(false);
        _listed = [.. _listed!.Where(other => other != file)];
    }

    private static async Task<T> FirstAsync<T>(
        IReadOnlyList<INode> nodes, Func<INode, CancellationToken, Task<T>> ask, CancellationToken cancellation)
    {
        var outcomes = await FirstAnswer.AskAsync(nodes, ask, _ => true, TimeSpan.Zero, cancellation)
            .ConfigureAwait(false);
        return outcomes.FirstOrDefault(one => one.Failure is null) is { } first
            ? first.Value!
            : throw outcomes.Select(one => one.Failure!).OrderBy(failure => failure.IsAway).First();
    }

    // Only a listed file is read or removed: another path could be one of a backup.
    private async Task<(RepositoryFiles, PlacedFile)> FindAsync(string path, CancellationToken cancellation) => (
        await ReachAsync(cancellation).ConfigureAwait(false),
        (await ListAsync(cancellation).ConfigureAwait(false)).FirstOrDefault(file => file.Path == path)
            ?? throw RepositoryCopyMissing(path));

    private Task<RepositoryFiles> ReachAsync(CancellationToken cancellation) => _files ??= FirstAsync(
        RepositoryHost.Of(deployment, repository) is { } host ? [host] : deployment.Nodes.With(NodeRole.Postgres),
        ReachFromAsync,
        cancellation);

    private async Task<RepositoryFiles> ReachFromAsync(INode node, CancellationToken cancellation)
    {
        var user = deployment.PgBackRest.UserOn(node.Definition);
        var text = await ReadConfigurationAsync(deployment, node, cancellation).ConfigureAwait(false);

        // A new host has no configuration until an archive is restored.
        var read = (SecretReference secret, string use) => deployment.Secrets.Read(secret, use, cancellation).Reveal();
        text = text.Stanzas.Contains(Stanza)
            ? text
            : ConfigurationContent.Whole(
                ConfigurationContent.OfRepository(repository with { CipherPass = null }, read));
        var files = new RepositoryFiles(node, user, repository.Number, StorageOptions.In(text, Stanza, repository));
        return await files.HasStanzaAsync(Stanza, cancellation).ConfigureAwait(false)
            ? files
            : throw PgBackRestErrors.RepositoryMissing(node.Name, Stanza, repository.Number);
    }

    private async Task<string> ReadControlAsync(INode server, CancellationToken cancellation)
    {
        var data = (await PathsOfAsync(server, cancellation).ConfigureAwait(false)).PostgresDataDirectory;
        var read = new ObservingCommand("base64", "-w0", "--", $"{data}/global/pg_control")
        {
            User = deployment.Topology.Postgres!.User,
        };
        return (await server.RunAsync(read, cancellation).ConfigureAwait(false)).Output;
    }

    private Task<NodePaths> PathsOfAsync(INode node, CancellationToken cancellation) =>
        deployment.SettingsOf(node, cancellation).PathsAsync();

    /// <error>The repository has no such copy of an archive, a snapshot or the topology.</error>
    private DrException RepositoryCopyMissing(string path) => DrException.Of(
        DrErrorKind.NotFound,
        null,
        $"Looking for {path} in repository {repository.Number}",
        "there is no such copy",
        "Get-DrConfigurationBackup lists the copies of archives. On a cluster, Get-EtcdSnapshot lists the snapshots.");
}
