using System.Security.Cryptography;
using ZabbixDR.Engine.Nodes.Processes;
using ZabbixDR.Engine.PgBackRest.Output;
using ZabbixDR.Engine.Store;

namespace ZabbixDR.Engine.PgBackRest.Repository;

/// <summary>The module's own files in a repository, through the pgBackRest of a node that reaches it.</summary>
/// <param name="User">The account that runs pgBackRest; null for the login user.</param>
/// <param name="Number">The repository's number.</param>
/// <param name="Options">Its options. The node's configuration file is not read.</param>
internal sealed record RepositoryFiles(INode Node, string? User, int Number, StorageOptions Options)
{
    public const string Folder = "zabbixdr";
    public const string TargetTime = "target-time";

    // The exit code of archive-push if it can load neither info file (RepoInvalidError).
    private const int InfoUnusable = 103;

    // No upload takes this long.
    private static readonly TimeSpan s_abandonedAfter = TimeSpan.FromDays(1);
    private static readonly string s_script = NodeScript.Read("repository-files.sh");

    public static string StanzaOf(PlacedFile file) => file.Path.Split('/')[3];

    /// <summary>The files of a stanza, or of all stanzas for an empty name.</summary>
    public async Task<IReadOnlyList<PlacedFile>> ListAsync(string stanza, CancellationToken cancellation) =>
        [.. (await ListAllAsync(stanza, cancellation).ConfigureAwait(false)).Where(file => !IsUnfinished(file))];

    /// <summary>False also for storage that is not mounted, where a copy would end on the node's own disk.</summary>
    public async Task<bool> HasStanzaAsync(string stanza, CancellationToken cancellation) =>
        (await ListAsync($"archive/{stanza}", [], cancellation).ConfigureAwait(false)).Any(IsInfo);

    /// <summary>Whether a stanza is encrypted; null if it does not exist.</summary>
    public async Task<bool?> IsEncryptedAsync(string stanza, CancellationToken cancellation)
    {
        var files = await ListAsync($"archive/{stanza}", [], cancellation).ConfigureAwait(false);
        if (files.FirstOrDefault(IsInfo) is not { } info)
        {
            return null;
        }

        // pgBackRest encrypts as openssl enc does (src/common/crypto/cipherBlock.c).
        var get = Complete(new ObservingCommand("sh", Arguments("", "get", info.Path[1..])), "read", info);
        var result = await Node.RunAsync(get, cancellation).ConfigureAwait(false);
        Require(get, result);
        return result.Output.StartsWith("Salted__", StringComparison.Ordinal);
    }

    /// <summary>Fetches a file into a nameless one in a folder of this machine.</summary>
    public async Task<FileStream> OpenAsync(PlacedFile file, string folder, CancellationToken cancellation)
    {
        var get = Complete(new ObservingCommand("sh", Arguments("", "get", file.Path[1..])), "read", file);
        var copy = NamelessFile.Create(folder);
        try
        {
            Require(get, await Node.RunAsync(get, copy, cancellation).ConfigureAwait(false));
            copy.Position = 0;
            return copy;
        }
        catch
        {
            await copy.DisposeAsync().ConfigureAwait(false);
            throw;
        }
    }

    /// <summary>Stores a file, and reads it back.</summary>
    /// <param name="changing">The node.</param>
    /// <param name="name">The file's name.</param>
    /// <param name="readControl">Gets a pg_control in Base64, which a new inner repository needs.</param>
    public async Task<PlacedFile> PutAsync(
        IChangingNode changing,
        string stanza,
        string name,
        Stream content,
        Func<Task<string>> readControl,
        CancellationToken cancellation)
    {
        content.Position = 0;
        var hash = await SHA256.HashDataAsync(content, cancellation).ConfigureAwait(false);
        var sum = Convert.ToHexStringLower(hash);
        var listed = await ListAllAsync(stanza, cancellation).ConfigureAwait(false);
        var folder = CopyFolder.Newest(stanza, listed);
        var hasInfo = listed.Where(folder.Contains).Any(IsInfo);

        // Without info files, pgBackRest refuses a folder for any remnant, even one that the listing does not show.
        var (put, result) = await UploadAsync(isNew: !hasInfo).ConfigureAwait(false);
        if (hasInfo ? result.ExitCode == InfoUnusable : result.ExitCode != 0)
        {
            folder = folder.Next();
            (put, result) = await UploadAsync(isNew: true).ConfigureAwait(false);
        }

        Require(put, result);
        listed = await ListAllAsync(stanza, cancellation).ConfigureAwait(false);
        var stored = listed.Where(folder.Contains).FirstOrDefault(file => file.Name == name)
            ?? throw RepositoryCopyWrong(name, "");
        await RequireSumAsync(stored, sum, cancellation).ConfigureAwait(false);
        await RemoveAbandonedAsync(changing, listed, stored, cancellation).ConfigureAwait(false);
        return stored;

        async Task<(ChangingCommand, CommandResult)> UploadAsync(bool isNew)
        {
            var control = isNew ? await readControl().ConfigureAwait(false) : "";
            var inner = Options.Variables["path"].Reveal().TrimEnd('/') + folder.Path;
            var upload = new ChangingCommand("sh", Arguments(stanza, "put", inner, name, sum, control));
            upload = Complete(upload, "store", new(name, content.Length));
            content.Position = 0;
            var running = changing.RunAsync(upload with { Input = content, Use = ChannelUse.Bulk }, cancellation);
            return (upload, await running.ConfigureAwait(false));
        }
    }

    public async Task RemoveAsync(IChangingNode changing, PlacedFile file, CancellationToken cancellation)
    {
        var remove = Removal(file);
        Require(remove, await changing.RunAsync(remove, cancellation).ConfigureAwait(false));
    }

    // pgBackRest works with either of the two.
    private static bool IsInfo(PlacedFile file) => file.Name is "archive.info" or "archive.info.copy";

    private static bool IsUnfinished(PlacedFile file) =>
        file.Name.EndsWith(".pgbackrest.tmp", StringComparison.Ordinal);

    private async Task RequireSumAsync(PlacedFile stored, string sum, CancellationToken cancellation)
    {
        var read = Complete(new ObservingCommand("sh", Arguments("", "sum", stored.Path[1..])), "read", stored);
        var found = await Node.RunAsync(read, cancellation).ConfigureAwait(false);
        if (!found.Output.StartsWith(sum, StringComparison.Ordinal))
        {
            throw RepositoryCopyWrong(stored.Name, found.Error);
        }
    }

    // A killed upload leaves its temporary file, and no expiry looks here. Both times are of the storage's clock. If a
    // removal fails, the copy is stored all the same, and the next upload tries again.
    private async Task RemoveAbandonedAsync(
        IChangingNode changing, IEnumerable<PlacedFile> listed, PlacedFile stored, CancellationToken cancellation)
    {
        var before = stored.WrittenAt - s_abandonedAfter;
        foreach (var file in listed.Where(one => IsUnfinished(one) && one.WrittenAt < before))
        {
            await DrException.TryAsync(() => changing.RunAsync(Removal(file), cancellation)).ConfigureAwait(false);
        }
    }

    private ChangingCommand Removal(PlacedFile file) =>
        Complete(new ChangingCommand("sh", Arguments("", "remove", file.Path[1..])), "remove", file);

    private Task<IReadOnlyList<PlacedFile>> ListAllAsync(string stanza, CancellationToken cancellation) =>
        ListAsync($"{Folder}/archive/{stanza}".TrimEnd('/'), ["--recurse"], cancellation);

    private async Task<IReadOnlyList<PlacedFile>> ListAsync(string folder, string[] options, CancellationToken stop)
    {
        var arguments = Arguments(["", "list", .. options, "repo-ls", folder]);
        var list = Complete(new ObservingCommand("sh", arguments), "list", new(folder, 0)) with
        {
            TimeLimit = PgBackRestCommands.DefaultQueryLimit,
        };
        var result = await Node.RunAsync(list, stop).ConfigureAwait(false);
        Require(list, result);

        // pgBackRest only warns of an unknown option, and would print that warning into each file too.
        var (warnings, answer) = ConsoleLine.Split(result.Bytes);
        if (warnings is [var warning, ..])
        {
            throw PgBackRestErrors.From(Node.Name, list, 0, warning);
        }

        using var listing = JsonDocument.Parse(answer);
        return
        [
            .. from entry in listing.RootElement.EnumerateObject()
               where entry.Value.GetProperty("type").GetString() == "file" && SafeName.Is(entry.Name, "/")
               select new PlacedFile($"/{folder}/{entry.Name}", entry.Value.GetProperty("size").GetInt64())
               {
                   WrittenAt = DateTimeOffset.FromUnixTimeSeconds(entry.Value.GetProperty("time").GetInt64()),
               },
        ];
    }

    private string[] Arguments(params string[] words) =>
        ["-c", s_script, "zabbixdr", $"{Number}", string.Join('\n', Options.Lines), .. words];

    private T Complete<T>(T command, string verb, PlacedFile file)
        where T : NodeCommand => command with
        {
            User = User,
            Title = $"pgbackrest to {verb} {file.Path} in repository {Number}",
            TimeLimit = 2 * CopyToNode.TimeFor(file.Size),
            AcceptedExitCodes = PgBackRestCommands.OwnCodes,
            Environment = Options.Variables.ToDictionary(option => Variable(option.Key), option => option.Value),
        };

    private string Variable(string option) =>
        $"PGBACKREST_REPO{(option == TargetTime ? "" : Number)}_{option.Replace('-', '_').ToUpperInvariant()}";

    private void Require(NodeCommand command, CommandResult result)
    {
        if (result.ExitCode != 0)
        {
            var said = result.Error.Length > 0 ? result.Error : result.Output;
            throw PgBackRestErrors.From(Node.Name, command, result.ExitCode, BackupConsole.ErrorIn(said));
        }
    }

    /// <error>A file that was stored in a repository could not be read back unchanged.</error>
    private DrException RepositoryCopyWrong(string name, string said) => DrException.Of(
        DrErrorKind.InvalidData,
        Node.Name,
        $"Reading {name} back from repository {Number}",
        $"it is missing, or its SHA-256 differs. {PgBackRestText.Printable(said)}",
        "Do not rely on this copy. Debug-DrDeployment checks the storage.");
}
