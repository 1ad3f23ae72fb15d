using ZabbixDR.Engine.Configuration.References;
using ZabbixDR.Engine.Nodes.Processes;
using ZabbixDR.Engine.Runs.Journals;

namespace ZabbixDR.Engine.Recovery.Steps.Configuration;

/// <summary>
/// Writes the archived files into work folders beside their places, complete and with all attributes. Nothing in use
/// changes. What the folder's owner may not create, fails here.
/// </summary>
internal sealed record PrepareFiles : NodeStep
{
    // A backup covers a directory whose parent another package creates. The package may not be installed yet.
    private const string Script =
        """
        set -eu
        make_parents() {
            [ -d "$1/" ] || { make_parents "${1%/*}"; make_folder "$1" root 0755; }
        }
        make_parents "$1"
        shift
        as_owner "$@"
        """;

    // Up to this size, a file may delay the answers of other commands: 1 s on a slow line (1 MB/s).
    private const int Small = 1024 * 1024;
    private static readonly string s_receive = NodeScript.Read("receive-files.sh");
    private static readonly string s_make = NodeScript.Read("make-folders.sh");

    public required string Run { get; init; }
    public required ArchiveToRestore Archive { get; init; }
    public required IReadOnlyList<FolderToRestore> Folders { get; init; }
    /// <summary>The folders to create first if they are missing.</summary>
    public IReadOnlyList<NeededFolder>? Needed { get; init; }

    /// <summary>Whether a file goes to the owner of its folder if only that account may write it.</summary>
    public bool MayChangeOwner { get; init; }

    private string Mark => $"{RunJournals.NodeFolder}/{Run}.prepared";

    public static PrepareFiles Plan(NodeToRestore node, string run) => new()
    {
        Id = $"prepare-{node.Node.Name}",
        Node = node.Node.Name,
        What = $"Write {node.Paths.Count} files and folders from the archive next to their destinations",
        Why = "A full disk or a missing permission is detected before anything in use is changed.",
        Commands =
        [
            .. node.FoldersToMake.Select(folder => SafeText.Of(
                $"(if missing) install -d -o {folder.Owner} -g {folder.Group} -m {folder.Mode} {folder.Path}")),
            .. node.Folders.Select(folder => $"(write) {folder.Work(run)}/new"),
        ],
        Preparatory = true,
        Idempotent = true,
        Proof = $"{node.Node.Name} has the marker file, which is written last.",
        Undo = "Not needed: no program reads these folders. Undo-DrRun removes the files.",
        TimeLimit = TimeSpan.FromMinutes(5) + TimeSpan.FromSeconds(node.Size >> 20) + node.TimeForMany,
        Run = run,
        Archive = node.Archive,
        Folders = node.StoredFolders,
        Needed = node.FoldersToMake.Any() ? [.. node.FoldersToMake] : null,
        MayChangeOwner = node.IsRebuilt,
    };

    public override async Task<StepState> LookAsync(CancellationToken cancellation) =>
        await NodeFiles.StatAsync(Seen, Mark, cancellation, user: null).ConfigureAwait(false) is null
            ? StepState.NotDone("the files are not complete there")
            : StepState.Done("the files are complete there");

    public override async Task DoAsync(IProgress<OperationMessage>? messages, CancellationToken cancellation)
    {
        var sorted = await SortAsync(cancellation).ConfigureAwait(false);
        await using (sorted.ConfigureAwait(false))
        {
            await MakeFoldersAsync(messages, cancellation).ConfigureAwait(false);
            foreach (var (folder, stream) in Folders.Zip(sorted.Streams))
            {
                await SendAsync(Changed, folder, Run, stream, (TimeLimit, MayChangeOwner), messages, cancellation)
                    .ConfigureAwait(false);
            }
        }

        await Changed.RunAsync(AsOwner.Script("set -e; mark \"$1\"", Mark), cancellation).ConfigureAwait(false);
    }

    /// <summary>The command that unpacks a tar stream into the work folder of a run.</summary>
    internal static ChangingCommand Receive(FolderToRestore to, string run, Stream content, params string[] options)
    {
        var (folder, work) = (to.Folder, to.Work(run));
        var length = content.Length.ToString(CultureInfo.InvariantCulture);

        // In the archive, the names begin with the node's.
        var above = (folder.TrimEnd('/').Count(letter => letter == '/') + 1).ToString(CultureInfo.InvariantCulture);
        string[] receive = ["sh", "-c", s_receive, "zabbixdr", work, folder, length, above, .. options];
        return AsOwner.Script(Script, [folder, to.Base, .. receive]) with
        {
            Input = content,
            Use = content.Length > Small ? ChannelUse.Bulk : ChannelUse.Command,
            Title = $"a script that writes {work}",
        };
    }

    private async Task MakeFoldersAsync(IProgress<OperationMessage>? messages, CancellationToken cancellation)
    {
        if (Needed is null)
        {
            return;
        }

        string[] folders = [.. Needed.SelectMany(one => new[] { one.Path, one.Owner, one.Group, one.Mode })];
        var make = AsOwner.Script(s_make, folders) with { Title = "a script that creates missing folders" };
        foreach (var failed in (await Changed.RunAsync(make, cancellation).ConfigureAwait(false)).Lines)
        {
            messages?.Report(new OperationMessage(IsWarning: true, $"Create this folder on {Node}: {failed}"));
        }
    }

    /// <summary>Unpacks a tar stream into the work folder of a run.</summary>
    internal static async Task SendAsync(
        IChangingNode node,
        FolderToRestore folder,
        string run,
        Stream stream,
        (TimeSpan TimeLimit, bool MayChangeOwner) rules,
        IProgress<OperationMessage>? messages,
        CancellationToken cancellation)
    {
        stream.Position = 0;
        var command = Receive(folder, run, stream) with { TimeLimit = rules.TimeLimit };
        try
        {
            await node.RunAsync(command, cancellation).ConfigureAwait(false);
        }
        catch (DrException failure) when (
            failure.ProgramError.Contains("Cannot change ownership", StringComparison.Ordinal))
        {
            if (!rules.MayChangeOwner)
            {
                throw ConfigurationOwnerRefused(node.Name, folder.Folder, failure);
            }

            stream.Position = 0;
            command = Receive(folder, run, stream, "--no-same-owner") with { TimeLimit = rules.TimeLimit };
            await node.RunAsync(command, cancellation).ConfigureAwait(false);
            var text = $"The files in {folder.Folder} on {node.Name} get the owner of that folder: root does not write "
                + "there. Compare-DrConfiguration shows their old owners.";
            messages?.Report(new OperationMessage(IsWarning: true, text));
        }
    }

    private async Task<FolderStreams> SortAsync(CancellationToken cancellation)
    {
        var archive = await Archive.OpenAsync(Deployment, cancellation).ConfigureAwait(false)
            ?? throw ConfigurationArchiveReplaced();
        await using (archive.ConfigureAwait(false))
        {
            var directory = Path.GetDirectoryName(Archive.Path)!;
            return await FolderStreams.ReadAsync(archive, directory, Node!, Folders, cancellation)
                .ConfigureAwait(false);
        }
    }

    /// <error>The configuration archive is not the file that the run was planned with.</error>
    private DrException ConfigurationArchiveReplaced() => DrException.Of(
        DrErrorKind.Precondition,
        Node,
        $"Reading the configuration archive {Archive.Path}",
        "it is not the file for which the run was planned",
        "Put that file there, on the management host. The plan shows its SHA-256.");

    /// <error>A folder has a different owner than its files, so root does not write there.</error>
    private static DrException ConfigurationOwnerRefused(
        string node, string folder, DrException failure) => DrException.Of(
        DrErrorKind.Permission,
        node,
        $"Writing files for {folder}",
        $"the folder has a different owner than the files, so root does not write there ({failure.Finding})",
        $"Make root the owner of the folder while you restore (chown root {folder}), or skip these files with -Path.",
        failure);
}
