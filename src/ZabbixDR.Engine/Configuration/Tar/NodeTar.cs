using ZabbixDR.Engine.Configuration.Archive;
using ZabbixDR.Engine.Configuration.Paths;
using ZabbixDR.Engine.Configuration.References;

namespace ZabbixDR.Engine.Configuration.Tar;

/// <summary>Runs GNU tar on a node. Its output is checked and compressed here while it arrives.</summary>
internal static class NodeTar
{
    /// <summary>
    /// The largest size of one node's files. Other users than root may write to these folders, and a sparse file can be
    /// larger than the disk.
    /// </summary>
    public const long Largest = 1L << 30;

    // Exit codes of tar. With 1, a file changed while it was read. With 2, it failed, and its messages explain why.
    private const int FilesDiffer = 1;
    private const int FailedInPart = 2;
    private const string Prefix = "tar: ";

    // The time depends on the size: 30 minutes at 1 MiB/s are 1.8 GiB, far more than any configuration. StallLimit
    // detects a hang.
    private static readonly TimeSpan s_timeLimit = TimeSpan.FromMinutes(30);

    /// <summary>The copy ends with an error if no data arrives for this time.</summary>
    public static TimeSpan StallLimit { get; } = TimeSpan.FromSeconds(15);

    /// <summary>
    /// Stores the members of the paths, compressed and without an end mark. They have the owners by name and by number:
    /// a rebuilt host may have other numbers, so --numeric-owner is not used.
    /// </summary>
    /// <param name="source">The node, and the paths to leave out.</param>
    /// <param name="content">Absolute paths that exist.</param>
    /// <param name="destination">The file for the members. It stays empty if there is no path.</param>
    /// <param name="limit">How many bytes the files may have together.</param>
    /// <returns>The members, and the warnings and errors of tar, one sentence each.</returns>
    /// <exception cref="DrException">
    /// Those of <see cref="INode"/>, <c>ConfigurationTooLarge</c>, <c>ConfigurationStreamStalled</c> and
    /// <c>ConfigurationStreamBroken</c>.
    /// </exception>
    /// <exception cref="IOException">The destination fails.</exception>
    public static async Task<(IReadOnlyList<ManifestEntry> Entries, IReadOnlyList<string> Complaints)> StoreAsync(
        ConfigurationSource source,
        ArchiveContent content,
        Stream destination,
        long limit,
        CancellationToken cancellation)
    {
        var roots = content.Roots;
        if (roots.Count == 0 && (content.Keeps is null || content.Layout!.Paths.Count == 0))
        {
            return ([], []);
        }

        using var stop = CancellationTokenSource.CreateLinkedTokenSource(cancellation);
        using var over = new CancellationTokenSource();
        var pipe = new NodePipe(limit, stop);
        await using (pipe.ConfigureAwait(false))
        {
            var watch = pipe.WatchAsync(source.Node.Limits.Scale(StallLimit), over.Token);
            var sending = SendAsync(source, content, pipe, stop.Token);
            var storing = StoreAsync(source.Node.Name, pipe, destination, content, stop);
            await ((Task)Task.WhenAll(sending, storing)).ConfigureAwait(ConfigureAwaitOptions.SuppressThrowing);
            await over.CancelAsync().ConfigureAwait(false);
            await watch.ConfigureAwait(false);
            cancellation.ThrowIfCancellationRequested();
            if (pipe.IsTooMuch)
            {
                throw ConfigurationTooLarge(source.Node, roots, limit);
            }

            if (pipe.HasStalled)
            {
                throw ConfigurationStreamStalled(source.Node);
            }

            // If the node failed, what arrived is cut off, and the node knows the reason.
            var complaints = sending.IsCanceled ? [] : await sending.ConfigureAwait(false);
            var (entries, devices) = await storing.ConfigureAwait(false);
            return (entries, [.. devices, .. complaints]);
        }
    }

    /// <summary>The messages of tar about missing or doubtful files.</summary>
    internal static IReadOnlyList<string> Complaints(string error) =>
    [
        .. from line in error.Split('\n')
           where line.StartsWith(Prefix, StringComparison.Ordinal)
           let message = line[Prefix.Length..].Replace("Warning: ", "", StringComparison.Ordinal)
           where !message.EndsWith("socket ignored", StringComparison.Ordinal)

           // A tar that was built without ACLs or extended attributes.
           where !message.EndsWith("support is not available", StringComparison.Ordinal)
           where !message.StartsWith("Exiting with failure status", StringComparison.Ordinal)
           select $"/{message}",
    ];

    private static async Task<IReadOnlyList<string>> SendAsync(
        ConfigurationSource source, ArchiveContent content, NodePipe pipe, CancellationToken cancellation)
    {
        // The names get the node's folder there, so every header can be copied unchanged. Node names are SafeNames.
        string[] options =
        [
            "--create", "--file=-", "--format=posix", "--acls", "--xattrs", "--ignore-failed-read",
            "--quoting-style=escape", $"--transform=flags=rhS;s,^,{content.FolderOf(source.Node.Name)}/,",
            $"--exclude={WorkFolder.Pattern}", "--anchored", "--no-wildcards-match-slash",

            // A hard link to a file that is not kept would have no content.
            .. content.Keeps is null ? Array.Empty<string>() : ["--hard-dereference"],
        ];
        var alone = content.Layout?.Paths ?? [];
        var excluded = source.Excluded.Concat(content.Layout?.Excluded ?? []).Select(path => $"--exclude={path[1..]}");
        var command = Tar([.. options, .. excluded, "--directory=/"], alone, content.Roots) with
        {
            User = source.User,
            TimeLimit = s_timeLimit,
            AcceptedExitCodes = [0, FilesDiffer, FailedInPart],
        };
        try
        {
            var result = await source.Node.RunAsync(command, pipe, cancellation).ConfigureAwait(false);

            // Services write in the folders whose content is not read.
            return [.. Complaints(result.Error).Except(alone.Select(path => $"{path}: file changed as we read it"))];
        }
        finally
        {
            pipe.End();
        }
    }

    // A list that is too long for a command goes through standard input. tar reads octal escapes in both places.
    private static ObservingCommand Tar(string[] options, IEnumerable<string> alone, IEnumerable<string> whole)
    {
        string[] recursive = whole.Any() ? ["--recursion", .. whole.Select(Name)] : [];
        string[] names = ["--no-recursion", .. alone.Select(Name), .. recursive];
        if (PathBatches.Of(names).Count() == 1)
        {
            return new ObservingCommand("tar", [.. options, .. names]);
        }

        const string Script = "head -c \"$0\" | tar \"$@\" --files-from=-";
        var list = Encoding.UTF8.GetBytes(string.Join('\n', names) + "\n");
        return new ObservingCommand("sh", ["-c", Script, $"{list.Length}", .. options])
        {
            Input = new MemoryStream(list),
            Title = "tar",
        };

        static string Name(string path) => string.Concat(path[1..].Select((letter, at) =>
            letter is <= ' ' or '\\' || (at, letter) is (0, '-')
                ? $@"\{Convert.ToString(letter, 8).PadLeft(3, '0')}"
                : $"{letter}"));
    }

    private static async Task<(IReadOnlyList<ManifestEntry> Entries, IReadOnlyList<string> Devices)> StoreAsync(
        string node, NodePipe pipe, Stream destination, ArchiveContent content, CancellationTokenSource stop)
    {
        try
        {
            return await MemberStore.WriteAsync(content.FolderOf(node), pipe, destination, stop.Token, content.Keeps)
                .ConfigureAwait(false);
        }
        catch (Exception error)
        {
            // The node need not send the rest.
            await stop.CancelAsync().ConfigureAwait(false);
            if (error is InvalidDataException or EndOfStreamException)
            {
                throw ConfigurationStreamBroken(node, error);
            }

            throw;
        }
    }

    /// <error>The configuration files of a node exceed the size limit.</error>
    private static DrException ConfigurationTooLarge(INode node, IReadOnlyList<string> roots, long limit) =>
        DrException.Of(
            DrErrorKind.InvalidData,
            node.Name,
            "Reading configuration files",
            $"they are larger than {ByteSize.ToText(limit)}",
            "Remove the files that are not configuration, or add them to configuration.exclude. "
            + $"du --all --apparent-size {ShellQuoting.Quote(roots)} | sort -n | tail lists the largest. "
            + "The limit is 1 GiB, or less if the disk of the management host has little free space.");

    /// <error>A node stopped sending its configuration files.</error>
    private static DrException ConfigurationStreamStalled(INode node) => DrException.Of(
        DrErrorKind.Timeout,
        node.Name,
        "Reading configuration files",
        $"no data arrived for {node.Limits.Scale(StallLimit).TotalSeconds:0} s",
        "Check whether the host or its storage is hung, then retry the backup.");

    /// <error>The transfer of a node's configuration files was interrupted or invalid.</error>
    internal static DrException ConfigurationStreamBroken(string node, Exception cause) => DrException.Of(
        DrErrorKind.InvalidData,
        node,
        "Reading configuration files",
        cause.Message,
        "Retry the backup. If the error persists, run tar on the node by hand and check its output.",
        cause);
}
