using System.Security.Cryptography;
using ZabbixDR.Engine.Configuration;
using ZabbixDR.Engine.Configuration.Addresses;
using ZabbixDR.Engine.Configuration.Compare;
using ZabbixDR.Engine.Configuration.Tar;
using ZabbixDR.Engine.Recovery.Steps.Configuration;
using ZabbixDR.Engine.Runs.Journals;

namespace ZabbixDR.Engine.Recovery.Steps.Addresses;

/// <summary>
/// Replaces old addresses in the settings on a node. The plan has no content, which may hold secrets. So the step reads
/// the files, prepares all new ones, and only then exchanges them: a repetition never edits a file twice.
/// </summary>
internal sealed record ReplaceAddresses : NodeStep
{
    public required string Run { get; init; }

    public required AddressChange Change { get; init; }

    public IReadOnlyList<string> Files { get; init; } = [];

    public IReadOnlyList<SuppliedFile> Supplied { get; init; } = [];

    /// <summary>A restored data directory, whose settings are edited instead of the files.</summary>
    public string? Data { get; init; }

    /// <summary>The primary, from which Patroni may have copied that directory with the edits in it.</summary>
    public string? Primary { get; init; }

    private string Mark => $"{RunJournals.NodeFolder}/{Run}.{Id}";

    private string Work => $"{Run}-{Id}";

    private string Prepared => $"{Mark}.prepared";

    /// <summary>Plans the step; null if no file changes.</summary>
    public static ReplaceAddresses? Plan(INode node, HostMove move, string run) =>
        move.Edits.Count + move.Supplied.Count == 0 ? null : Plan("addresses", node, move.Change, run) with
        {
            Commands =
            [
                .. move.Edits.SelectMany(edit => edit.Lines.Prepend(SafeText.Of($"(edit) {edit.Path}"))),
                .. move.Supplied.Select(
                    file => SafeText.Of($"(keep, as {file.Owner}:{file.Group} {file.Mode}) {file.Path}")),
            ],
            Files = [.. move.Edits.Select(edit => edit.Path)],
            Supplied = move.Supplied,
        };

    /// <summary>Plans the step for a data directory that is restored first; null if no address has changed.</summary>
    public static ReplaceAddresses? InData(INode node, string data, HostMove move, string run, INode? primary = null) =>
        move.Change.Moves.Count == 0 ? null : Plan("data-addresses", node, move.Change, run) with
        {
            What = "Replace the old addresses in the settings of the data directory",
            Commands = [$"(edit) {data}/*.conf", .. move.DataLines],
            Data = data,
            Primary = primary?.Name,
        };

    public override IEnumerable<string?> OtherNodes() => [Primary];

    public override async Task<StepState> LookAsync(CancellationToken cancellation) =>
        await NodeFiles.StatAsync(Seen, Mark, cancellation, user: null).ConfigureAwait(false) is null
            ? StepState.NotDone("the files are not edited yet")
            : StepState.Done($"the old files are kept beside the new ones, in folders named .zabbixdr-{Work}*");

    public override async Task DoAsync(IProgress<OperationMessage>? messages, CancellationToken cancellation)
    {
        List<string> paths =
        [
            .. Files.Union(Supplied.Select(file => file.Path)),
            .. Data is null ? [] : await ServiceSettings.InDataAsync(Seen, Data, cancellation).ConfigureAwait(false),
            .. Data is null || Primary is not null ? [] : new[] { $"{Data}/{AddressesInJson.DynamicFile}" },
        ];
        var folders = await FolderToRestore.ForFilesAsync(Seen, paths, cancellation).ConfigureAwait(false);
        if (await NodeFiles.StatAsync(Seen, Prepared, cancellation, user: null).ConfigureAwait(false) is null)
        {
            foreach (var folder in folders)
            {
                await PrepareAsync(folder, messages, cancellation).ConfigureAwait(false);
            }

            await ExchangeFiles.FinishAsync(Changed, [], Prepared, reload: false, cancellation).ConfigureAwait(false);
        }

        foreach (var put in ExchangeFiles.Put(folders, Work, "new", "old"))
        {
            await Changed.RunAsync(put, cancellation).ConfigureAwait(false);
        }

        await ExchangeFiles.FinishAsync(Changed, paths, Mark, ExchangeFiles.ChangesUnits(paths), cancellation)
            .ConfigureAwait(false);
    }

    private static ReplaceAddresses Plan(string id, INode node, AddressChange change, string run) => new()
    {
        Id = $"{id}-{node.Name}",
        Node = node.Name,
        What = "Replace the old addresses in the settings, and keep the old files",
        Why = $"The topology has moved {string.Join(", ", change.Moves)}.",
        Commands = [],
        Destructive = true,
        Idempotent = true,
        Proof = "The marker file exists. It is written last.",
        Undo = $"Put the old files back from the folders .zabbixdr-{run}-{id}-*/old, beside or above them.",
        TimeLimit = TimeSpan.FromMinutes(10),
        Run = run,
        Change = change,
    };

    private async Task PrepareAsync(
        FolderToRestore folder, IProgress<OperationMessage>? messages, CancellationToken cancellation)
    {
        using var tar = new MemoryStream();
        foreach (var path in folder.Paths)
        {
            if (await EditAsync(path, cancellation).ConfigureAwait(false) is var (header, content))
            {
                using var edited = new MemoryStream(content);
                var named = TarHeader.Rename(TarHeader.Resize(header, content.Length), Node + path);
                await TarMember.WriteAsync(tar, named, edited, cancellation).ConfigureAwait(false);
            }
            else if (Supplied.FirstOrDefault(file => file.Path == path) is { } file)
            {
                var text = $"{path} on {Node} has changed since the plan was made, so it keeps its owner and mode. "
                    + $"The old file had {file.Owner}:{file.Group} {file.Mode}.";
                messages?.Report(new OperationMessage(IsWarning: true, SafeText.Of(text)));
            }
        }

        if (tar.Length > 0)
        {
            tar.SetLength(tar.Length + TarScanner.EndSize);
            await PrepareFiles.SendAsync(
                Changed, new() { [folder] = tar }, Work, (TimeLimit, MayChangeOwner: true), messages, cancellation)
                .ConfigureAwait(false);
        }
    }

    // Null if the file stays. It gets a new time: a differential backup would miss a change of the same length.
    private async Task<(byte[] Header, byte[] Content)?> EditAsync(string path, CancellationToken cancellation)
    {
        var supplied = Supplied.FirstOrDefault(file => file.Path == path);
        string[] attributes = supplied is null
            ? ["--acls", "--xattrs"]
            : [$"--owner={supplied.Owner}", $"--group={supplied.Group}", $"--mode={supplied.Mode}"];
        var files = await new LiveSource(new ConfigurationSource(Seen, "root", [], []))
            .ReadMembersAsync([path], ["--mtime=now", .. attributes], cancellation).ConfigureAwait(false);
        if (!files.TryGetValue(path, out var file))
        {
            return null;
        }

        if (supplied is not null)
        {
            var hash = Convert.ToHexString(SHA256.HashData(file.Content));
            return hash.Equals(supplied.Sha256, StringComparison.OrdinalIgnoreCase) ? file : null;
        }

        var edited = Change.Apply(path, file.Content);
        return edited.SequenceEqual(file.Content)
            || await IsCurrentAsync(path, file.Content, cancellation).ConfigureAwait(false)
            ? null
            : (file.Header, edited);
    }

    // Where hosts have swapped their addresses, a file that is right already looks like one to edit.
    private async Task<bool> IsCurrentAsync(string path, byte[] content, CancellationToken cancellation) =>
        Primary is not null && Change.ReusesAddresses() && (ServiceSettings.IsGenerated(content)
            || await NodeFiles.ReadTextAsync(RunNodes.Observe(Primary), path, cancellation).ConfigureAwait(false)
                == Encoding.UTF8.GetString(content));
}
