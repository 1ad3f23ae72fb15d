using ZabbixDR.Engine.Configuration.Paths;

namespace ZabbixDR.Engine.Recovery.Steps.Configuration;

/// <summary>
/// Exchanges files in use with those in one part of their work folders, and keeps them in another part.
/// </summary>
internal abstract record ExchangeFiles : NodeStep
{
    private const string Units = "/systemd/system/";
    private const string Relabel = "restorecon -RF";
    private const string Reload = "systemctl daemon-reload";

    // A file that was written elsewhere may have the SELinux label of that place.
    private const string After =
        $$"""
        set -eu
        mark=$1 reload=$2
        shift 2
        if command -v selinuxenabled >/dev/null && selinuxenabled; then
            for path; do
                if [ -e "$path" ]; then {{Relabel}} -- "$path"; fi
            done
        fi
        [ -z "$reload" ] || {{Reload}}
        [ -z "$mark" ] || mark "$mark"
        """;

    private const string EachFolder =
        """
        set -eu
        put=$1 from=$2 kept=$3
        shift 3
        while [ $# -gt 0 ]; do
            as_owner "$1" sh -c "$put" zabbixdr "$3" "$2" "$from" "$kept"
            shift 3
        done
        """;

    private static readonly string s_put = NodeScript.Read("put-files.sh");

    /// <summary>The time limit. Renaming takes some milliseconds for each file.</summary>
    protected static readonly TimeSpan Limit = TimeSpan.FromMinutes(10);

    /// <summary>The run that has prepared the files.</summary>
    public required string Run { get; init; }

    /// <summary>The folders, in the order of the restore.</summary>
    public required IReadOnlyList<FolderToRestore> Folders { get; init; }

    /// <summary>The file that is written last.</summary>
    protected abstract string Mark { get; }

    /// <summary>The part of the work folders with the files to put in place.</summary>
    protected abstract string From { get; }

    /// <summary>The part of the work folders that keeps the files in use.</summary>
    protected abstract string Kept { get; }

    /// <summary>The work folders' parts of one kind, for a plan.</summary>
    protected static string Places(IEnumerable<FolderToRestore> folders, string run, string part) =>
        string.Join(", ", folders.Select(folder => $"{folder.Work(run)}/{part}"));

    /// <summary>What runs after the exchange, for a plan.</summary>
    protected static IEnumerable<string> CommandsAfter(IReadOnlyList<string> paths) => new[]
    {
        paths.Any(SelinuxStore.Contains) ? SelinuxStore.Load.Title : null,
        $"{Relabel} (if SELinux is on)",
        ChangesUnits(paths) ? Reload : null,
    }.OfType<string>();

    /// <summary>What is true once the files are exchanged.</summary>
    protected virtual string Outcome => $"the other files are kept, such as in {Folders[^1].Work(Run)}/{Kept}";

    public override IEnumerable<string> ReplacesFiles() => Folders.SelectMany(folder => folder.Paths);

    public override async Task<StepState> LookAsync(CancellationToken cancellation) =>
        await NodeFiles.StatAsync(Seen, Mark, cancellation, user: null).ConfigureAwait(false) is null
            ? StepState.NotDone("not all files are swapped")
            : StepState.Done(Outcome);

    /// <summary>The commands that exchange the files, folder by folder.</summary>
    internal static IEnumerable<ChangingCommand> Put(
        IEnumerable<FolderToRestore> folders, string run, string from, string kept) =>
        FolderToRestore.InBatches(folders, run).Select(batch =>
            AsOwner.Script(EachFolder, [s_put, from, kept, .. batch.SelectMany(one => one.Arguments(run))]) with
            {
                TimeLimit = Limit,
                Title = $"a script that exchanges files in {NameList.Of(batch.Select(one => one.Folder), 3)}",
            });

    protected async Task ExchangeAsync(IEnumerable<FolderToRestore> folders, CancellationToken cancellation)
    {
        foreach (var put in Put(folders, Run, From, Kept))
        {
            await Changed.RunAsync(put, cancellation).ConfigureAwait(false);
        }

        if (Folders.Any(folder => SelinuxStore.Contains(folder.Folder)))
        {
            await Changed.RunAsync(SelinuxStore.Load, cancellation).ConfigureAwait(false);
        }

        var reload = ChangesUnits([.. Folders.SelectMany(folder => folder.Paths)]);
        var entries = Folders.SelectMany(
            folder => folder.Entries.Count() < FolderToRestore.MostNamed ? folder.Entries : [folder.Folder]);
        await FinishAsync(Changed, entries, Mark, reload, cancellation).ConfigureAwait(false);

        // The files may give the accounts other groups, sudo rules or another PATH.
        Seen.CloseShells();
    }

    /// <summary>Gives exchanged files their SELinux labels, lets systemd read its units, and writes a mark.</summary>
    internal static async Task FinishAsync(
        IChangingNode node, IEnumerable<string> paths, string mark, bool reload, CancellationToken cancellation)
    {
        var batches = PathBatches.Of(paths).DefaultIfEmpty([]).ToList();
        foreach (var batch in batches)
        {
            var isLast = batch == batches[^1];
            var after = AsOwner.Script(After, [isLast ? mark : "", isLast && reload ? "yes" : "", .. batch]) with
            {
                TimeLimit = Limit,
                Title = "a script that labels the new files and reloads systemd",
            };
            await node.RunAsync(after, cancellation).ConfigureAwait(false);
        }
    }

    /// <summary>The task for the services that still use the other files.</summary>
    protected IEnumerable<(string?, string)> ToRestart(IReadOnlyList<string> units) =>
        units.Count == 0 ? [] : [(Node, $"restart {string.Join(", ", units)} for the files to take effect.")];

    /// <summary>The tasks that put the system's settings among the files into effect.</summary>
    protected IEnumerable<(string?, string)> ToApply() => SystemSetting.Of(Folders.SelectMany(folder => folder.Paths))
        .Select(setting => (Node, $"to apply the {setting.Name}, run: {setting.Command}"));

    internal static bool ChangesUnits(IEnumerable<string> paths) =>
        paths.Any(path => path.Contains(Units, StringComparison.Ordinal));
}
