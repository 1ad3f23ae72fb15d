using ZabbixDR.Engine.PgBackRest.Info;
using ZabbixDR.Engine.PgBackRest.Output;
using ZabbixDR.Engine.PgBackRest.Repository;

namespace ZabbixDR.Engine.PgBackRest;

/// <summary>
/// Finds the cause of a pgBackRest error on the node: who holds a lock, how much space is free, whether only the stanza
/// is missing or the whole repository.
/// </summary>
/// <param name="commands">The pgBackRest commands of that node.</param>
internal sealed class FailureExplainer(PgBackRestCommands commands, INode node)
{
    /// <summary>pgBackRest's exit code if another process holds the lock (build/error.yaml, lock-acquire).</summary>
    public const int LockNotAcquired = 50;

    private const string NoStanzaHint = "has a stanza-create been performed";

    /// <summary>Makes the error for an exit code and its message.</summary>
    /// <exception cref="DrException">Those of <see cref="INode"/>.</exception>
    public async Task<DrException> ExplainAsync(
        NodeCommand command, int? repository, int code, string text, CancellationToken cancellation)
    {
        if (code == LockNotAcquired && LockFile.PathIn(text) is { } path)
        {
            var holder = LockFile.HostIn(text) is { } host
                ? $"{path} is held on {host}"
                : await LockFile.HolderAsync(node, commands.User, path, cancellation).ConfigureAwait(false);
            return PgBackRestErrors.LockHeld(node.Name, command, text, holder);
        }

        if (StorageSpace.DirectoryIn(text) is { } directory)
        {
            var free = await StorageSpace.TooLittleAsync(node, commands.User, directory, cancellation)
                .ConfigureAwait(false);
            if (free is not null)
            {
                var finding = $"{text}. {ByteSize.ToText(free)} are free there";
                return PgBackRestErrors.NoSpaceLeft(node.Name, command, code, finding);
            }
        }

        // A file that cannot be opened for lack of permission carries the same hint.
        var hasNoStanza = text.Contains(NoStanzaHint, StringComparison.Ordinal)
            && text.Contains("FileMissingError", StringComparison.Ordinal);
        return hasNoStanza
            ? await MissingAsync(commands.Stanza, repository, cancellation).ConfigureAwait(false)
            : PgBackRestErrors.From(node.Name, command, code, text);
    }

    /// <summary>Throws the error of a command that failed. The console has read its log.</summary>
    /// <exception cref="DrException">Those of <see cref="ExplainAsync"/>.</exception>
    public async Task RequireEndAsync(
        NodeCommand command,
        int? repository,
        BackupConsole console,
        CommandResult result,
        CancellationToken cancellation)
    {
        console.Finish();
        if (result.ExitCode != 0)
        {
            var text = console.Error ?? BackupConsole.ErrorIn(result.Error);
            throw await ExplainAsync(command, repository, result.ExitCode, text, cancellation).ConfigureAwait(false);
        }
    }

    /// <summary>
    /// Makes the error for a repository's status in <c>info</c>, which exits with 0 in any case; null if the stanza
    /// exists.
    /// </summary>
    /// <exception cref="DrException">Those of <see cref="INode"/>.</exception>
    public async Task<DrException?> OfStatusAsync(
        string stanza, InfoDocument.RepositoryPart repository, CancellationToken cancellation)
    {
        var (number, message) = (repository.Key, repository.Status.Message);
        return repository.Status.Code switch
        {
            StanzaStatus.Ok or StanzaStatus.NoBackup => null,
            StanzaStatus.MissingPath => await MissingAsync(stanza, number, cancellation).ConfigureAwait(false),
            StanzaStatus.MissingData => PgBackRestErrors.StanzaIncomplete(node.Name, stanza, number, message),
            _ => PgBackRestErrors.RepositoryUnreadable(node.Name, stanza, number, message),
        };
    }

    // pgBackRest reports a missing stanza even if the whole repository is missing.
    private async Task<DrException> MissingAsync(string stanza, int? repository, CancellationToken cancellation)
    {
        var command = commands.Stanzas(repository);
        var result = await node.RunAsync(command, cancellation).ConfigureAwait(false);
        if (result.ExitCode != 0)
        {
            return PgBackRestErrors.From(node.Name, command, result.ExitCode, BackupConsole.ErrorIn(result.Error));
        }

        var answer = Encoding.UTF8.GetString(ConsoleLine.Split(result.Bytes).Answer);
        if ((result with { Output = answer }).Lines is [_, ..] stanzas)
        {
            return PgBackRestErrors.StanzaMissing(node.Name, stanza, repository, stanzas);
        }

        var unmounted = commands.Repositories.FirstOrDefault(one => one.Number == (repository ?? one.Number)) is { } own
            ? await RepositoryGuard.FindMissingMountAsync(node, own, cancellation).ConfigureAwait(false)
            : null;
        return PgBackRestErrors.RepositoryMissing(node.Name, stanza, repository, unmounted);
    }
}
