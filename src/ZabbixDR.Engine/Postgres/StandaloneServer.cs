using ZabbixDR.Engine.Nodes.Streams;
using ZabbixDR.Engine.Nodes.Units;

namespace ZabbixDR.Engine.Postgres;

/// <summary>
/// A PostgreSQL server that a run starts without Patroni, to recover. It listens on no network. Its only socket is in a
/// folder that only its owner can enter, so only that owner can connect, as any role. It runs as a transient unit, so
/// that it survives the loss of our connection.
/// </summary>
/// <param name="BinDirectory">The directory of the server's programs.</param>
/// <param name="Elsewhere">
/// The data directory that is in use, whose limits also count and whose libraries are loaded; null for none.
/// </param>
/// <param name="Settings">The topology's PostgreSQL section.</param>
internal sealed record StandaloneServer(
    string Run, string BinDirectory, string DataDirectory, string? Elsewhere, PostgresSettings Settings)
{
    /// <summary>What standalone-server.sh needs before it: the text of its restore_command, and functions.</summary>
    internal static readonly string Prelude =
        $"fetch_wal={ShellQuoting.Quote([NodeScript.Read("fetch-wal.sh")])}\n{NodeScript.Read("replay-limits.sh")}\n";

    /// <summary>The shell functions with which a script starts such a server itself, and waits for it.</summary>
    internal static readonly string Functions = NodeScript.Read("temporary-server.sh") + "\n";

    private static readonly string s_startScript = Prelude + NodeScript.Read("standalone-server.sh");

    private const string RecoveryMessages = """{ grep -v 'LOG:  restored log file ' -- "$said" || [ $? = 1 ]; }""";

    // If the node loses power right after the recovery ends, the log of the previous server is the only proof of where
    // it stopped. The script keeps that log, without the line for each restored segment.
    private const string FolderScript =
        $$"""
        set -eu
        folder=$1 user=$2 said=$3
        make_folder "$folder" "$user" 0700
        if [ -e "$said" ]; then
            {{RecoveryMessages}} | as_owner "$folder" sh -c 'cat >>"$1/log" && sync -- "$1/log" "$1"' sh "$folder"
        fi
        as_owner "$folder" sh -c 'echo local all all trust >"$1/hba.conf"' sh "$folder"
        """;

    // At the stop, a checkpoint writes all buffers, and the archiver completes the current segment.
    private static readonly TimeSpan s_stopLimit = TimeSpan.FromMinutes(10);

    private static readonly TimeSpan s_askInterval = TimeSpan.FromSeconds(10);

    /// <summary>The second part of the unit's name.</summary>
    public const string Step = "server";

    /// <summary>The server's unit.</summary>
    public UnitName Unit => new(Run, Step);

    /// <summary>The folder of the server's socket.</summary>
    public string Folder => FolderOf(Run);

    /// <summary>
    /// The program and arguments that create this folder, as root, and keep the log of the previous server in it.
    /// </summary>
    public IReadOnlyList<string> FolderCommand =>
        ["sh", .. AsOwner.Arguments(FolderScript, Folder, Settings.User, new UnitFolder(Unit).Output)];

    /// <summary>The program and arguments that run the server, as its owner.</summary>
    public IReadOnlyList<string> Command => ["sh", .. Arguments()];

    /// <summary>The topology's settings with the socket of this server.</summary>
    public PostgresSettings Reached => Settings with { SocketDirectory = Folder };

    /// <summary>Whether the server gives way to all other work on its node.</summary>
    public bool IsBackground { get; init; }

    /// <summary>
    /// The space that the server must leave free. If it has used it up, it is ended, and its data removed.
    /// </summary>
    public FreeSpace? Leaves { get; init; }

    /// <summary>The server's arguments after those of <see cref="StandaloneSettings.Of"/>.</summary>
    public required IReadOnlyList<string> Options { get; init; }

    /// <summary>The folder of the postgresql.conf in use (Patroni's config_dir); null for the data directory.</summary>
    public string? ConfigDirectory { get; init; }

    /// <summary>The socket folder of a run's server.</summary>
    public static string FolderOf(string run) => $"/var/lib/zabbixdr/server-{run}";

    /// <summary>Runs <see cref="FolderCommand"/>.</summary>
    public Task MakeFolderAsync(IChangingNode node, CancellationToken cancellation)
    {
        var makeFolder = new ChangingCommand(FolderCommand[0], [.. FolderCommand.Skip(1)])
        {
            User = "root",
            Title = $"the creation of {Folder}",
        };
        return node.RunAsync(makeFolder, cancellation);
    }

    /// <summary>Starts the server if it does not run.</summary>
    /// <exception cref="DrException">Those of <see cref="NodeUnits.StartAsync"/>.</exception>
    public async Task StartAsync(IChangingNode node, CancellationToken cancellation)
    {
        var reading = await NodeUnits.FindAsync(node, Unit, cancellation).ConfigureAwait(false);
        if (reading.State == UnitState.Running)
        {
            return;
        }

        await MakeFolderAsync(node, cancellation).ConfigureAwait(false);
        if (reading.State != UnitState.Absent)
        {
            await NodeUnits.ForgetAsync(node, Unit, cancellation).ConfigureAwait(false);
        }

        var request = new UnitRequest(Unit, "sh", Arguments())
        {
            User = Settings.User,
            StopGrace = s_stopLimit,
            IsBackground = IsBackground,
            Leaves = Leaves,
            Afterwards = Leaves is null ? "" : FreeSpace.Clear(DataDirectory),
        };
        await NodeUnits.StartAsync(node, request, cancellation).ConfigureAwait(false);
    }

    /// <summary>Starts the server, and waits until it is at its target, has ended or cannot go on.</summary>
    /// <remarks>
    /// A limit may have been higher in the WAL than in any control file. PostgreSQL writes it into the control file
    /// before it gives up (xlog_redo in xlog.c), so the next start has it.
    /// </remarks>
    public async Task<(UnitReading Reading, RecoveryLog Log)> RecoverAsync(
        IChangingNode node, INode seen, Action<RecoveryLog> onLog, CancellationToken cancellation)
    {
        const int MostStarts = 6;
        for (var start = 1; ; start++)
        {
            await StartAsync(node, cancellation).ConfigureAwait(false);
            var end = await UntilAsync(seen, log => log.IsAtTarget, onLog, cancellation).ConfigureAwait(false);
            if (!end.Log.NeedsHigherLimit || start == MostStarts)
            {
                return end;
            }

            await StopAsync(node, cancellation).ConfigureAwait(false);
        }
    }

    /// <summary>The state of the server's unit, and its log with what the server answers now.</summary>
    public async Task<(UnitReading Reading, RecoveryLog Log)> LookAsync(INode node, CancellationToken cancellation)
    {
        // Read the state before the log: the log of a stopped server is then complete.
        var finding = NodeUnits.FindAsync(node, Unit, cancellation);
        var asking = StandaloneState.ReadAsync(this, node, cancellation);
        await Task.WhenAll(finding, asking).ConfigureAwait(false);
        var reading = await finding.ConfigureAwait(false);
        if (reading.State == UnitState.Absent)
        {
            return (reading, new RecoveryLog());
        }

        var state = reading.State == UnitState.Running ? await asking.ConfigureAwait(false) : null;
        var log = (await ReadLogAsync(node, cancellation).ConfigureAwait(false)).With(state);
        return (reading, await WithEarlierAsync(node, log, cancellation).ConfigureAwait(false));
    }

    /// <summary>Whether the server answers, and is at its target. Needs fewer commands than the whole state.</summary>
    public async Task<bool> AnswersAtTargetAsync(INode node, CancellationToken cancellation)
    {
        var state = await StandaloneState.ReadAsync(this, node, cancellation).ConfigureAwait(false);
        if (state is not { IsPaused: true })
        {
            return state?.Timeline is not null;
        }

        // A server also pauses when one of its limits is too low. Only its log tells that from the target.
        var log = await ReadLogAsync(node, cancellation).ConfigureAwait(false);
        return log.With(state) is { IsAtTarget: true, RanOutOfSpace: false };
    }

    /// <summary>The log, with the recovery of the previous server if it shows no recovery itself.</summary>
    public async Task<RecoveryLog> WithEarlierAsync(INode node, RecoveryLog log, CancellationToken cancellation)
    {
        if (log.HasBegun)
        {
            return log;
        }

        var earlier = new RecoveryLog();
        await NodeFiles.ReadLinesAsync(node, $"{Folder}/log", line => earlier = earlier.Then(line), cancellation)
            .ConfigureAwait(false);
        return log.After(earlier);
    }

    // The log has a line for each segment that was replayed.
    private async Task<RecoveryLog> ReadLogAsync(INode node, CancellationToken cancellation)
    {
        var log = new RecoveryLog();
        await NodeUnits.ReadLogAsync(node, Unit, line => log = log.Then(line), cancellation).ConfigureAwait(false);
        return log;
    }

    /// <summary>Waits until the server or its log shows a state, or the server has ended or cannot go on.</summary>
    /// <param name="isReached">Whether a log shows that state.</param>
    /// <param name="onLog">Receives the log after each new line.</param>
    public async Task<(UnitReading Reading, RecoveryLog Log)> UntilAsync(
        INode node, Predicate<RecoveryLog> isReached, Action<RecoveryLog> onLog, CancellationToken cancellation)
    {
        var log = new RecoveryLog();
        using var ready = CancellationTokenSource.CreateLinkedTokenSource(cancellation);
        using var lines = new LineStream(
            line =>
            {
                log = log.Then(line);
                onLog(log);
                if (IsOver())
                {
                    ready.Cancel();
                }
            },
            tooLong: null);
        var asking = AskUntilAsync(node, state => isReached(log.With(state)), ready);
        try
        {
            return (await NodeUnits.FollowAsync(node, Unit, 0, lines, ready.Token).ConfigureAwait(false), log);
        }
        catch (OperationCanceledException) when (ready.IsCancellationRequested && !cancellation.IsCancellationRequested)
        {
            return IsOver()
                ? (new UnitReading(Unit, UnitState.Running), log)
                : await LookAsync(node, cancellation).ConfigureAwait(false);
        }
        finally
        {
            await ready.CancelAsync().ConfigureAwait(false);
            await asking.ConfigureAwait(ConfigureAwaitOptions.SuppressThrowing);
        }

        bool IsOver() => isReached(log) || log.Fatal == RecoveryLog.LimitTooLow;
    }

    // The log ends the wait at once, but the wait must not depend on the text of a message.
    private async Task AskUntilAsync(INode node, Predicate<StandaloneState> isReached, CancellationTokenSource reached)
    {
        await Poll.Every(s_askInterval).UntilAsync(
            () => DrException.TryAsync(() => StandaloneState.ReadAsync(this, node, reached.Token)),
            attempt => attempt.Value is { } state && isReached(state),
            reached.Token).ConfigureAwait(false);
        await reached.CancelAsync().ConfigureAwait(false);
    }

    /// <summary>Stops the server cleanly if it runs. Its last record is then a shutdown checkpoint.</summary>
    public async Task StopAsync(IChangingNode node, CancellationToken cancellation)
    {
        if ((await NodeUnits.FindAsync(node, Unit, cancellation).ConfigureAwait(false)).State == UnitState.Running)
        {
            await node.RunAsync(StopCommand(), cancellation).ConfigureAwait(false);

            // systemd notices the end a moment later.
            await NodeUnits.EndedAsync(node, Unit, cancellation).ConfigureAwait(false);
        }
    }

    /// <summary>The command that stops the server.</summary>
    public ChangingCommand StopCommand() => Stop(BinDirectory, DataDirectory, Settings.User, "fast", s_stopLimit);

    /// <summary>Stops the server of a data directory (pg_ctl).</summary>
    public static ChangingCommand Stop(string bin, string data, string user, string mode, TimeSpan limit) => new(
        $"{bin}/pg_ctl",
        "stop", "-D", data, "-m", mode, "-w", "-t",
        string.Create(CultureInfo.InvariantCulture, $"{limit.TotalSeconds:0}"))
    {
        User = user,
        TimeLimit = limit + TimeSpan.FromSeconds(10),
    };

    /// <summary>Runs queries in a database of the server, and returns their output.</summary>
    public Task<string> AskAsync(
        INode node, string database, TimeSpan limit, CancellationToken cancellation, params string[] queries) =>
        new Psql(Reached with { Database = database }, queries) { TimeLimit = limit }.ReadAsync(node, cancellation);

    /// <summary>The server's command line for display in a plan.</summary>
    public string Shown() => ShellQuoting.Quote([$"{BinDirectory}/postgres", "-D", DataDirectory, .. AllOptions()]);

    /// <summary>This server, for which the archive ends before a segment; unchanged for null.</summary>
    /// <remarks>On any timeline: PostgreSQL would take the parent's segment, and replay what was given up.</remarks>
    public StandaloneServer EndingBefore(string? segment) =>
        segment is null ? this : BeforeEachFetch($"case %f in ????????{segment[8..]}) exit 1; esac; ");

    /// <summary>This server, which begins its new timeline above a used one; unchanged for null.</summary>
    /// <remarks>
    /// PostgreSQL takes the first number after the recovery's timeline that has no history file, and pgBackRest expires
    /// old history files. With a number that was used before, archiving collides with old WAL, and expire removes the
    /// WAL of new backups. So restore_command answers for the numbers between with an empty file. PostgreSQL only tests
    /// that it exists, as pg_wal/RECOVERYHISTORY, and then removes it (existsTimeLineHistory in timeline.c).
    /// </remarks>
    /// <param name="timeline">The timeline that the recovery follows.</param>
    /// <param name="used">The highest timeline that was used.</param>
    public StandaloneServer Above(int timeline, int? used) => used is null ? this : BeforeEachFetch(
        "case %f in *.history) t=$((0x$(basename %f .history))); "
        + $"[ $t -gt {timeline} ] && [ $t -le {used} ] && exec touch \"%p\"; esac; ");

    private StandaloneServer BeforeEachFetch(string code)
    {
        const string Setting = "restore_command=";
        return this with { Options = [.. Options.Select(Insert)] };

        string Insert(string option) =>
            option.StartsWith(Setting, StringComparison.Ordinal) ? option.Insert(Setting.Length, code) : option;
    }

    private string[] AllOptions() =>
        [.. StandaloneSettings.Arguments(StandaloneSettings.Of(Folder, DataDirectory, Settings)), .. Options];

    private string[] Arguments() =>
    [
        "-c", s_startScript, "zabbixdr", BinDirectory, DataDirectory, Elsewhere ?? "", ConfigDirectory ?? "", Folder,
        .. AllOptions(),
    ];
}
