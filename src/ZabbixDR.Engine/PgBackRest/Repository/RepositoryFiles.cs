using System.Security.Cryptography;
using System.Text.Json;
using ZabbixDR.Engine.Files;
using ZabbixDR.Engine.Nodes;
using ZabbixDR.Engine.Nodes.Files;
using ZabbixDR.Engine.Nodes.Processes;
using ZabbixDR.Engine.Nodes.Secrets;
using ZabbixDR.Engine.PgBackRest.Output;
using ZabbixDR.Engine.Store;

namespace ZabbixDR.Engine.PgBackRest.Repository;

/// <summary>The module's own files in a repository, through the pgBackRest of a node that reaches it.</summary>
/// <param name="Node">The node.</param>
/// <param name="User">The account that runs pgBackRest; null for the login user.</param>
/// <param name="Number">The repository's number.</param>
/// <param name="Options">Its options without <c>repoN-</c>. No configuration file is read.</param>
internal sealed record RepositoryFiles(
    INode Node, string? User, int Number, IReadOnlyDictionary<string, Secret> Options)
{
    public const string Folder = "zabbixdr";
    public const string TargetTime = "target-time";

    private const string ArchiveInfo = "archive.info";

    private static readonly string s_script = NodeScript.Read("repository-files.sh");

    /// <summary>Whether an option, without <c>repoN-</c>, says where the storage is or how to log in.</summary>
    public static bool IsOfStorage(string option) =>
        option.Split('-') is ["type" or "path"] or ["s3" or "azure" or "gcs" or "sftp" or "storage", _, ..];

    public static string StanzaOf(PlacedFile file) => file.Path.Split('/')[3];

    /// <summary>Whether a listing shows that the first upload has prepared the folder.</summary>
    public static bool IsPrepared(IEnumerable<PlacedFile> files) => files.Any(file => file.Name == ArchiveInfo);

    /// <summary>The files of a stanza, or of all stanzas for an empty name.</summary>
    public Task<IReadOnlyList<PlacedFile>> ListAsync(string stanza, CancellationToken cancellation) =>
        ListAsync($"{Folder}/archive/{stanza}".TrimEnd('/'), ["--recurse"], cancellation);

    /// <summary>False also for storage that is not mounted, where a copy would end on the node's own disk.</summary>
    public async Task<bool> HasStanzaAsync(string stanza, CancellationToken cancellation) =>
        IsPrepared(await ListAsync($"archive/{stanza}", [], cancellation).ConfigureAwait(false));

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
    /// <param name="stanza">The stanza.</param>
    /// <param name="name">The file's name.</param>
    /// <param name="content">Its content.</param>
    /// <param name="control">A pg_control in Base64, which the first upload needs; else empty.</param>
    /// <param name="cancellation">Ends the upload.</param>
    public async Task<PlacedFile> PutAsync(
        IChangingNode changing,
        string stanza,
        string name,
        Stream content,
        string control,
        CancellationToken cancellation)
    {
        content.Position = 0;
        var hash = await SHA256.HashDataAsync(content, cancellation).ConfigureAwait(false);
        var sum = Convert.ToHexString(hash).ToLowerInvariant();
        content.Position = 0;
        var inner = $"{Options["path"].Reveal().TrimEnd('/')}/{Folder}";
        var upload = new ChangingCommand("sh", Arguments(stanza, "put", inner, name, sum, control));
        var put = Complete(upload, "store", new(name, content.Length)) with { Input = content, Use = ChannelUse.Bulk };
        Require(put, await changing.RunAsync(put, cancellation).ConfigureAwait(false));

        var listed = await ListAsync(stanza, cancellation).ConfigureAwait(false);
        var stored = listed.FirstOrDefault(file => file.Name == name) ?? throw RepositoryCopyWrong(name, "");
        var read = Complete(new ObservingCommand("sh", Arguments("", "sum", stored.Path[1..])), "read", stored);
        var found = await Node.RunAsync(read, cancellation).ConfigureAwait(false);
        return found.Output.StartsWith(sum, StringComparison.Ordinal)
            ? stored
            : throw RepositoryCopyWrong(name, found.Error);
    }

    public async Task RemoveAsync(IChangingNode changing, PlacedFile file, CancellationToken cancellation)
    {
        var remove = Complete(new ChangingCommand("sh", Arguments("", "remove", file.Path[1..])), "remove", file);
        Require(remove, await changing.RunAsync(remove, cancellation).ConfigureAwait(false));
    }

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
               select new PlacedFile($"/{folder}/{entry.Name}", entry.Value.GetProperty("size").GetInt64()),
        ];
    }

    private string[] Arguments(params string[] words) => ["-c", s_script, "zabbixdr", $"{Number}", .. words];

    private T Complete<T>(T command, string verb, PlacedFile file)
        where T : NodeCommand => command with
        {
            User = User,
            Title = $"pgbackrest to {verb} {file.Path} in repository {Number}",
            TimeLimit = 2 * CopyToNode.TimeFor(file.Size),
            AcceptedExitCodes = PgBackRestCommands.OwnCodes,
            Environment = Options.ToDictionary(option => Variable(option.Key), option => option.Value),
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

    /// <error>A file that was stored in a repository does not come back as it was sent.</error>
    private DrException RepositoryCopyWrong(string name, string said) => DrException.Of(
        DrErrorKind.InvalidData,
        Node.Name,
        $"Reading {name} back from repository {Number}",
        $"it is missing, or has another SHA-256. {PgBackRestErrors.Printable(said)}",
        "Do not rely on this copy. Debug-DrDeployment checks the storage.");
}
