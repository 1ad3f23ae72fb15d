using ZabbixDR.Engine.PgBackRest.Output;

namespace ZabbixDR.Engine.PgBackRest;

/// <summary>The operations that change a stanza: creation, upgrade, backup and expiry.</summary>
/// <param name="commands">The pgBackRest commands of that node.</param>
/// <param name="node">The node on which pgBackRest runs.</param>
internal sealed class PgBackRestWork(PgBackRestCommands commands, IChangingNode node)
{
    // An archive-push takes some tenths of a second, and so do the gaps between the pushes of a busy primary. Each
    // attempt costs a start of pgBackRest.
    private static readonly TimeSpan PushInterval = TimeSpan.FromSeconds(0.5);

    // These errors come before any file is copied (dbGet in src/db/helper.c, dbReplayWait in src/db/db.c).
    private static readonly string[] s_standbyUnfit =
        ["unable to find standby cluster", "timeout before standby", "standby is on timeline"];

    private readonly FailureExplainer _explainer = new(commands, node);

    /// <summary>
    /// Creates the stanza on the primary, or upgrades it to a new version of PostgreSQL. pgBackRest needs the lock that
    /// each archive-push holds, on the node and on the repository host, and does not wait for it. So the command is
    /// repeated until it runs between two pushes. Changes of an attempt that failed remain.
    /// </summary>
    /// <param name="upgrade">True to upgrade an existing stanza.</param>
    /// <param name="timeLimit">The time limit of all attempts together.</param>
    /// <exception cref="DrException">
    /// <c>LockHeld</c>, those of <see cref="PgBackRestErrors.From"/> and of <see cref="INode"/>.
    /// </exception>
    public async Task MakeStanzaAsync(bool upgrade, TimeSpan timeLimit, CancellationToken cancellation)
    {
        var command = commands.MakeStanza(upgrade, timeLimit);
        var clock = ElapsedTimer.StartNew();
        await Poll.UpTo(PushInterval).UntilAsync(TryAsync, cancellation).ConfigureAwait(false);

        async Task<bool> TryAsync()
        {
            var begun = clock.Elapsed;
            var attempt = command with { TimeLimit = timeLimit - begun };
            var result = await node.RunAsync(attempt, cancellation).ConfigureAwait(false);

            // Start no attempt that could reach the time limit: its error would be a timeout and hide the lock.
            var next = 2 * (clock.Elapsed - begun);
            if (!IsBlockedByPush(result) || clock.Elapsed + PushInterval + next > timeLimit)
            {
                await RequireDoneAsync(command, result, cancellation).ConfigureAwait(false);
                return true;
            }

            return false;
        }
    }

    /// <summary>
    /// Archives the histories of the timelines from the primary again. PostgreSQL needs the history to recover from a
    /// backup of an earlier timeline.
    /// </summary>
    /// <exception cref="DrException">
    /// Those of <see cref="PgBackRestErrors.From"/> and of <see cref="INode"/>.
    /// </exception>
    public async Task PushHistoriesAsync(string dataDirectory, TimeSpan timeLimit, CancellationToken cancellation)
    {
        var command = commands.PushHistories(dataDirectory, timeLimit);
        var result = await node.RunAsync(command, cancellation).ConfigureAwait(false);
        await RequireDoneAsync(command, result, cancellation).ConfigureAwait(false);
    }

    /// <summary>Switches a WAL segment on the primary and waits until it is in every repository.</summary>
    /// <exception cref="DrException">
    /// Those of <see cref="PgBackRestErrors.From"/> and of <see cref="INode"/>.
    /// </exception>
    public async Task CheckAsync(TimeSpan archiveTimeout, CancellationToken cancellation)
    {
        var command = commands.Check(archiveTimeout);
        var result = await node.RunAsync(command, cancellation).ConfigureAwait(false);
        await RequireDoneAsync(command, result, cancellation).ConfigureAwait(false);
    }

    /// <summary>
    /// Takes a backup and returns the label of the new set, as pgBackRest logged it. The node must be the repository
    /// host or the primary.
    /// </summary>
    /// <param name="request">The requested backup.</param>
    /// <param name="messages">Receives pgBackRest's messages.</param>
    /// <param name="cancellation">Also ends the backup on the node, which releases its lock.</param>
    /// <exception cref="DrException">
    /// <c>LockHeld</c>, <c>StanzaMissing</c>, <c>RepositoryMissing</c>, <c>NotOnPrimary</c>, <c>BackupUnproven</c>, the
    /// others of <see cref="PgBackRestErrors.From"/> and those of <see cref="INode"/>.
    /// </exception>
    public async Task<string> BackUpAsync(
        BackupRequest request,
        IProgress<OperationProgress>? progress,
        IProgress<OperationMessage>? messages,
        CancellationToken cancellation)
    {
        var command = commands.Backup(request);
        var console = new BackupConsole(progress, messages);
        var result = await node.RunAsync(command, console.Take, cancellation).ConfigureAwait(false);
        console.Finish();
        if (result.ExitCode == 0)
        {
            return console.NewLabel ?? throw PgBackRestErrors.BackupUnproven(
                node.Name, "pgBackRest exited with 0 but did not report a new set");
        }

        var text = console.Error ?? BackupConsole.ErrorIn(result.Error);
        if (!request.IsFromPrimary && Array.Find(s_standbyUnfit, text.Contains) is { } cause)
        {
            messages?.Report(new OperationMessage(
                IsWarning: true,
                $"pgBackRest has backup-standby=y, but no standby is usable (\"{cause}\"). "
                    + "This backup reads from the primary."));
            return await BackUpAsync(request with { IsFromPrimary = true }, progress, messages, cancellation)
                .ConfigureAwait(false);
        }

        throw await _explainer.ExplainAsync(command, request.Repository, result.ExitCode, text, cancellation)
            .ConfigureAwait(false);
    }

    /// <summary>Removes a set with all sets that depend on it, or all sets beyond retention.</summary>
    /// <exception cref="DrException">
    /// <c>LockHeld</c>, those of <see cref="PgBackRestErrors.From"/> and of <see cref="INode"/>.
    /// </exception>
    public async Task ExpireAsync(
        ExpireRequest request, IProgress<OperationMessage>? messages, CancellationToken cancellation)
    {
        var command = commands.Expire(request);
        var console = new BackupConsole(null, messages);
        var result = await node.RunAsync(command, console.Take, cancellation).ConfigureAwait(false);
        await _explainer.RequireEndAsync(command, request.Repository, console, result, cancellation)
            .ConfigureAwait(false);
    }

    /// <summary>Changes the annotations of a set. An empty value removes one.</summary>
    /// <exception cref="DrException">
    /// <c>LockHeld</c>, those of <see cref="PgBackRestErrors.From"/> and of <see cref="INode"/>.
    /// </exception>
    public async Task AnnotateAsync(
        PgBackRestBackup set, IEnumerable<(string Key, string Value)> annotations, CancellationToken cancellation)
    {
        var command = commands.Annotate(set.Repository, set.Label, annotations);
        var result = await node.RunAsync(command, cancellation).ConfigureAwait(false);
        await RequireDoneAsync(command, result, cancellation).ConfigureAwait(false);
    }

    private async Task RequireDoneAsync(ChangingCommand command, CommandResult result, CancellationToken cancellation)
    {
        if (result.ExitCode != 0)
        {
            var text = WithWarning(result.Error);
            throw await _explainer.ExplainAsync(command, null, result.ExitCode, text, cancellation)
                .ConfigureAwait(false);
        }
    }

    private static bool IsBlockedByPush(CommandResult result) =>
        result.ExitCode == FailureExplainer.LockNotAcquired
        && LockFile.IsOfArchive(BackupConsole.ErrorIn(result.Error));

    // If no server answers, the error only says that there is no primary. The warning before it names the cause: a
    // wrong port, a stopped server.
    private static string WithWarning(string standardError)
    {
        var error = BackupConsole.ErrorIn(standardError);
        var warning = standardError.Split('\n').Select(ConsoleLine.Read).FirstOrDefault(line =>
            line is { Level: "WARN" } && line.Text.Contains("DbConnectError", StringComparison.Ordinal));
        return warning is null ? error : $"{warning.Text}. {error}";
    }
}
