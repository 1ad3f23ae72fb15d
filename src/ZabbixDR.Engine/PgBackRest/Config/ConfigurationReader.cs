using ZabbixDR.Engine.PgBackRest.Info;
using ZabbixDR.Engine.PgBackRest.Keeping;
using ZabbixDR.Engine.PgBackRest.Output;
using ZabbixDR.Engine.PgBackRest.Repository;

namespace ZabbixDR.Engine.PgBackRest.Config;

/// <summary>Reads pgBackRest's configuration on a node, and asks pgBackRest whether it can work with it.</summary>
/// <param name="commands">The command lines for the node.</param>
internal sealed class ConfigurationReader(PgBackRestCommands commands, INode node)
{
    /// <summary>
    /// Reads a configuration file of the node; null if it does not exist. The node removes secrets from the text.
    /// </summary>
    /// <exception cref="DrException"><c>ConfigurationUnreadable</c>, and those of <see cref="INode"/>.</exception>
    public Task<string?> ReadAsync(string path, CancellationToken cancellation) =>
        ReadFileAsync(commands.ReadConfiguration(path), path, cancellation);

    /// <summary>
    /// The owner, group and mode of a configuration file, as <c>postgres:postgres 640</c>; null if it does not exist.
    /// </summary>
    /// <exception cref="DrException"><c>ConfigurationUnreadable</c>, and those of <see cref="INode"/>.</exception>
    public async Task<string?> DescribeAsync(string path, CancellationToken cancellation)
    {
        var command = commands.DescribeConfiguration(path);
        return (await ReadFileAsync(command, path, cancellation).ConfigureAwait(false))?.Trim();
    }

    /// <summary>
    /// Reads all configuration files of the node's pgBackRest. The node removes secrets from the text.
    /// </summary>
    /// <param name="files">The possible configuration files, in pgBackRest's order.</param>
    /// <exception cref="DrException"><c>ConfigurationUnreadable</c>, and those of <see cref="INode"/>.</exception>
    public Task<PgBackRestSources> ReadSourcesAsync(
        IReadOnlyList<string> files, CancellationToken cancellation) =>
        PgBackRestSources.ReadAsync(
            files,
            path => ReadAsync(path, cancellation),
            commands.ConfigFile is null ? () => ListIncludedAsync(cancellation) : null);

    /// <summary>
    /// pgBackRest's warnings about its configuration on the node, such as an unknown option; empty if there are none.
    /// </summary>
    /// <exception cref="DrException">
    /// Those of <see cref="PgBackRestErrors.From"/> and of <see cref="INode"/>.
    /// </exception>
    public async Task<IReadOnlyList<string>> ComplaintsAsync(CancellationToken cancellation)
    {
        var command = commands.Stanzas(null);
        var result = await node.RunAsync(command, cancellation).ConfigureAwait(false);

        // Older versions, 2.45 among them, complain on standard error, where other warnings stand too.
        var ofOlder = result.Error.Split('\n').Select(line => ConsoleLine.Read(line)?.Text ?? "").Where(text =>
            text.StartsWith("configuration file contains ", StringComparison.Ordinal)
            || text.StartsWith("environment contains ", StringComparison.Ordinal));
        return result.ExitCode == 0
            ? [.. ConsoleLine.Split(result.Bytes).Warnings.Union(ofOlder)]
            : throw PgBackRestErrors.From(node.Name, command, result.ExitCode, BackupConsole.ErrorIn(result.Error));
    }

    /// <summary>
    /// Reads the repositories with a configuration file that is not in use yet, to test its passphrases and keys.
    /// </summary>
    /// <param name="configFile">The path of the file on the node.</param>
    /// <param name="withIncluded">Whether pgBackRest also reads included files.</param>
    /// <exception cref="DrException">
    /// Those of <see cref="PgBackRestErrors.From"/> and of <see cref="INode"/>.
    /// </exception>
    public async Task<IReadOnlyList<RepositoryTrial>> TryAsync(
        string configFile, bool withIncluded, CancellationToken cancellation)
    {
        var command = commands.Trial(configFile, withIncluded);
        var document = await new StanzaReader(commands, node).InfoAsync(command, cancellation).ConfigureAwait(false);
        var sets = KeptSets.Describe(InfoReader.Backups(document, node.Name), commands.Repositories, Clock.Now)
            .ToLookup(set => set.Repository);
        return [.. document.Repo.Select(one => TrialOf(one) with { Sets = [.. sets[one.Key]] })];
    }

    /// <summary>The same node with a configuration file that is not in use yet.</summary>
    public ConfigurationReader With(string configFile, bool withIncluded) =>
        new(commands with { ConfigFile = configFile, IncludesFolder = withIncluded }, node);

    /// <inheritdoc cref="ServerConnection.TryAsync"/>
    public Task<ServerConnection> TryServerAsync(
        ConfigurationText text, ServerEntry server, CancellationToken cancellation, params string[] options) =>
        ServerConnection.TryAsync(node, commands.TryServer(text, server.Number, options), server, cancellation);

    private RepositoryTrial TrialOf(InfoDocument.RepositoryPart repository)
    {
        var (name, stanza) = (node.Name, commands.Stanza);
        var (number, message) = (repository.Key, repository.Status.Message);
        return repository.Status.Code switch
        {
            StanzaStatus.Ok or StanzaStatus.NoBackup or StanzaStatus.DatabaseMismatch =>
                new(number, HasStanza: true, null),
            StanzaStatus.MissingPath => new(number, HasStanza: false, null),
            StanzaStatus.MissingData =>
                new(number, HasStanza: false, PgBackRestErrors.StanzaIncomplete(name, stanza, number, message)),
            _ => new(number, HasStanza: false, PgBackRestErrors.RepositoryUnreadable(name, stanza, number, message)),
        };
    }

    private async Task<IReadOnlyList<string>> ListIncludedAsync(CancellationToken cancellation)
    {
        var names = await ReadFileAsync(commands.ListIncluded(), PgBackRestSources.Folder, cancellation)
            .ConfigureAwait(false);
        return (names ?? "").Split('\n');
    }

    private async Task<string?> ReadFileAsync(ObservingCommand command, string path, CancellationToken cancellation)
    {
        var result = await node.RunAsync(command, cancellation).ConfigureAwait(false);
        if (result.ExitCode == 0)
        {
            return result.Output;
        }

        return result.Error.Contains("No such file or directory", StringComparison.Ordinal)
            ? null
            : throw PgBackRestErrors.ConfigurationUnreadable(node.Name, path, result.Error.Trim());
    }
}
