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
    // Up to this size, a file may delay the answers of other commands: 1 s on a slow line (1 MB/s).
    private const int Small = 1024 * 1024;
    private static readonly string s_each = NodeScript.Read("receive-folders.sh");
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
            var streams = Folders.Zip(sorted.Streams, (folder, stream) => (folder, (Stream)stream)).ToDictionary();
            await SendAsync(Changed, streams, Run, (TimeLimit, MayChangeOwner), messages, cancellation)
                .ConfigureAwait(false);
        }

        await Changed.RunAsync(AsOwner.Script("set -e; mark \"$1\"", Mark), cancellation).ConfigureAwait(false);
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

    /// <summary>Unpacks a tar stream for each folder into its work folder. Small streams share a command.</summary>
    internal static async Task SendAsync(
        IChangingNode node,
        Dictionary<FolderToRestore, Stream> streams,
        string run,
        (TimeSpan TimeLimit, bool MayChangeOwner) rules,
        IProgress<OperationMessage>? messages,
        CancellationToken cancellation)
    {
        var areSmall = streams.Keys.ToLookup(folder => streams[folder].Length <= Small);
        foreach (var batch in FolderToRestore.InBatches(areSmall[true], run).Concat(areSmall[false].Chunk(1)))
        {
            await SendBatchAsync(batch).ConfigureAwait(false);
        }

        async Task SendBatchAsync(FolderToRestore[] folders)
        {
            try
            {
                await UnpackAsync(folders, "--same-owner").ConfigureAwait(false);
            }
            catch (DrException failure) when (folders.Length > 1 && failure.ProgramError.Length > 0)
            {
                // tar does not say in which folder it has failed.
                foreach (var folder in folders)
                {
                    await SendBatchAsync([folder]).ConfigureAwait(false);
                }
            }
            catch (DrException failure) when (
                failure.ProgramError.Contains("Cannot change ownership", StringComparison.Ordinal))
            {
                if (!rules.MayChangeOwner)
                {
                    throw ConfigurationOwnerRefused(node.Name, folders[0].Folder, failure);
                }

                await UnpackAsync(folders, "--no-same-owner").ConfigureAwait(false);
                var text = $"The files in {folders[0].Folder} on {node.Name} get the owner of that folder: root does "
                    + "not write there. Compare-DrConfiguration shows their old owners.";
                messages?.Report(new OperationMessage(IsWarning: true, text));
            }
        }

        Task UnpackAsync(FolderToRestore[] folders, string owners) =>
            node.RunAsync(Receive(folders, streams, run, owners) with { TimeLimit = rules.TimeLimit }, cancellation);
    }

    private static ChangingCommand Receive(
        FolderToRestore[] folders, Dictionary<FolderToRestore, Stream> streams, string run, string owners)
    {
        var content = folders is [var only] ? streams[only] : new MemoryStream();
        foreach (var part in folders.Select(folder => streams[folder]).Where(part => part != content))
        {
            part.Position = 0;
            part.CopyTo(content);
        }

        content.Position = 0;
        return AsOwner.Script(s_each, [s_receive, owners, .. folders.SelectMany(Arguments)]) with
        {
            Input = content,
            Use = content.Length > Small ? ChannelUse.Bulk : ChannelUse.Command,
            Title = $"a script that writes {NameList.Of(folders.Select(folder => folder.Work(run)), 3)}",
        };

        // In the archive, the names begin with the node's.
        string[] Arguments(FolderToRestore to) =>
        [
            .. to.Arguments(run),
            streams[to].Length.ToString(CultureInfo.InvariantCulture),
            (to.Folder.TrimEnd('/').Count(letter => letter == '/') + 1).ToString(CultureInfo.InvariantCulture),
        ];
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
