using ZabbixDR.Engine.Configuration.Paths;
using ZabbixDR.Engine.Recovery.Steps.Addresses;
using ZabbixDR.Engine.Recovery.Steps.Configuration;
using ZabbixDR.Engine.Runs.Locks;

namespace ZabbixDR.Engine.Recovery.Steps.Hosts;

/// <summary>
/// Takes the files that a rebuild has replaced out of the live folders. Another account's find or du would fail on
/// root's work folders there, also in Zabbix's scripts.
/// </summary>
internal sealed record CollectReplacedFiles : NodeStep
{
    private static readonly string s_script = NodeScript.Read("collect-replaced.sh");

    private StepState _look = StepState.NotDone("the work folders were not collected yet");

    public required string Run { get; init; }

    /// <summary>The folders that may have a work folder.</summary>
    public required IReadOnlyList<string> Folders { get; init; }

    /// <returns>The step; null if the run replaces nothing there.</returns>
    public static CollectReplacedFiles? Plan(INode node, NodeToRestore? files, HostMove move, string run)
    {
        // An edit has its work folder beside the file, or above it.
        var folders = move.Edits.Select(edit => edit.Path).Concat(move.Supplied.Select(file => file.Path))
            .Select(AsOwner.FolderOf).Concat(files?.Folders.Select(folder => folder.Folder) ?? [])
            .SelectMany(folder => new[] { folder, AsOwner.FolderOf(folder) })
            .Union(files?.Folders.Select(folder => folder.Base) ?? []).ToList();
        return folders.Count == 0 ? null : new()
        {
            Id = $"collect-replaced-{node.Name}",
            Node = node.Name,
            What = $"Move the replaced files into {TargetOf(run)}",
            Why = "Programs that read the live folders must not meet them.",
            Commands = [$"tar, and then remove, each folder {WorkFolder.NameOf(run)}*"],
            Idempotent = true,
            Proof = "The script has ended. The result names a folder that it could not move.",
            Undo = "Each tar file has the replaced files of one folder, below old/.",
            TimeLimit = TimeSpan.FromMinutes(10) + (files?.TimeForMany ?? TimeSpan.Zero),
            Run = run,
            Folders = folders,
        };
    }

    public override Task<StepState> LookAsync(CancellationToken cancellation) => Task.FromResult(_look);

    public override async Task DoAsync(IProgress<OperationMessage>? messages, CancellationToken cancellation)
    {
        List<string> left = [];
        foreach (var batch in PathBatches.Of(Folders))
        {
            var collect = AsOwner.Script(s_script, [WorkFolder.NameOf(Run), TargetOf(Run), .. batch]) with
            {
                TimeLimit = TimeLimit,
                Title = "a script that collects the replaced files",
            };
            left.AddRange((await Changed.RunAsync(collect, cancellation).ConfigureAwait(false)).Lines);
        }

        var task = SafeText.Of($"{Node}: delete these replaced files once all works: {NameList.Of(left, 8)}");
        _look = StepState.Done($"they are in {TargetOf(Run)}") with
        {
            Facts = left is [] ? [] : new Dictionary<string, string> { [StepState.ToDoFact] = task },
        };
    }

    private static string TargetOf(string run) => $"{NodeLock.Folder}/replaced-{run}";
}
