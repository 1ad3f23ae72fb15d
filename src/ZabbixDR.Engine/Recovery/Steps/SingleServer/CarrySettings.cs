using ZabbixDR.Engine.Recovery.Steps.Postgres;
using ZabbixDR.Engine.Runs.Journals;
using ZabbixDR.Engine.Runs.Prerequisites;

namespace ZabbixDR.Engine.Recovery.Steps.SingleServer;

/// <summary>
/// Gives recovered data the current configuration files. A backup has postgresql.auto.conf as it was then, and on RHEL
/// also postgresql.conf and pg_hba.conf. With these, a setting such as archive_timeout would fall back unnoticed. And
/// a recovery target that stays in the file would stop a standby, or the next recovery, at the wrong place.
/// </summary>
internal sealed record CarrySettings : NodeStep
{
    private const string Unread = "unread ";
    private const string Standby = "standby ";

    private static readonly string s_script = NodeScript.Read("carry-settings.sh");

    public required string From { get; init; }
    public required string To { get; init; }
    public required string User { get; init; }
    public required string Mark { get; init; }

    /// <summary>A further line for postgresql.auto.conf; empty for none.</summary>
    public string Line { get; init; } = "";

    /// <summary>The fourth argument of carry-settings.sh.</summary>
    public string Mode { get; init; } = "put";

    /// <summary>The folders of PostgreSQL's programs and settings; empty to keep a synchronous standby.</summary>
    public IReadOnlyList<string> Folders { get; init; } = [];

    /// <param name="from">The directory with the current files. If it is the other one, its files stay.</param>
    /// <param name="to">The recovered data.</param>
    /// <param name="user">The owner of the data.</param>
    public static CarrySettings Plan(ServerToRecover server, string from, string to, string user) => new()
    {
        Id = $"carry-settings-{server.Node.Name}",
        Node = server.Node.Name,
        What = "Apply the current settings to the recovered data, without a recovery target",
        Why = "The configuration files are as old as the backup, and pgBackRest has added the target to them.",
        Commands =
        [
            $"(each configuration file, certificate and key in {from}) cp -RPp FILE {to}",
            $"(edit) {to}/postgresql.auto.conf: remove recovery_target and the restore_command of this recovery",
        ],
        Idempotent = true,
        Proof = $"{MarkOf(server.Run, "settings")} exists. It is written last.",
        Undo = "Nothing to undo: the recovered data is not in use yet.",
        TimeLimit = TimeSpan.FromMinutes(2),
        From = from,
        To = to,
        User = user,
        Mark = MarkOf(server.Run, "settings"),
    };

    /// <summary>The step, for saving the files of the old data before a restore.</summary>
    public CarrySettings Saving(string run, bool isOverwritten) => this with
    {
        Id = $"save-settings-{Node}",
        What = $"Save the current settings in {To}",
        Why = "The recovered data has the settings from the backup.",
        Mode = isOverwritten ? "complete" : "save",
        Commands = [Commands[0]],
        Proof = $"{MarkOf(run, "settings-saved")} exists. It is written last.",
        Undo = "Nothing to undo: the files are only copied.",
        Mark = MarkOf(run, "settings-saved"),
    };

    /// <summary>The step, for data that keeps the files of its backup.</summary>
    public CarrySettings InPlace() => this with
    {
        What = "Remove the recovery target from the settings of the recovered data",
        Why = "It would stop a standby, or the next recovery, at the wrong place.",
        Commands = [Commands[^1]],
    };

    /// <summary>
    /// The step, for settings that cannot be read before the restore. If they name a synchronous standby, every commit
    /// would wait for it, and Zabbix would never start.
    /// </summary>
    public CarrySettings WithoutStandby(ServerToRecover server) => this with
    {
        Folders = [server.BinDirectory, server.ConfigDirectory ?? To],
        Commands = [.. Commands, $"(edit) {To}/postgresql.auto.conf: clear synchronous_standby_names, if it is set"],
    };

    public override IEnumerable<Prerequisite> Needs() => From == To ? [] : [new ServerStartNeeded(Node!)];

    public override async Task<StepState> LookAsync(CancellationToken cancellation) =>
        await NodeFiles.StatAsync(Seen, Mark, cancellation, user: null).ConfigureAwait(false) is null
            ? StepState.NotDone($"{To} does not have the current files yet")
            : StepState.Done($"{To} has the current files, as far as they could be read");

    public override async Task DoAsync(IProgress<OperationMessage>? messages, CancellationToken cancellation)
    {
        var carry = OwnerScript.Marking(Mark, To, User, s_script, [From, To, Line, Mode, .. Folders]);
        var printed = await Changed.RunAsync(carry with { Title = What }, cancellation).ConfigureAwait(false);
        if (After(Standby) is [var names])
        {
            messages?.Report(new OperationMessage(
                IsWarning: true,
                $"Commits no longer wait for a standby: synchronous_standby_names was {SafeText.Of(names)}. Do not "
                    + "promote the old standby. Rebuild it with pg_basebackup, and then set that value again with "
                    + "ALTER SYSTEM."));
        }

        if (After(Unread) is [_, ..] unread)
        {
            messages?.Report(new OperationMessage(
                IsWarning: true,
                "These files could not be read in the old data, so they come from the backup: "
                    + $"{string.Join(", ", unread)}. After the recovery, Compare-DrConfiguration shows whether the "
                    + "configuration archive has newer ones, and Restore-DrConfiguration restores them."));
        }

        string[] After(string word) =>
        [
            .. printed.Lines.Where(line => line.StartsWith(word, StringComparison.Ordinal))
                .Select(line => line[word.Length..]),
        ];
    }

    private static string MarkOf(string run, string name) => $"{RunJournals.NodeFolder}/{run}.{name}";
}
