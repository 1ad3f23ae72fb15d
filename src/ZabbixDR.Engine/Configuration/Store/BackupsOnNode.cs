using ZabbixDR.Engine.Configuration.Archive;
using ZabbixDR.Engine.Nodes.Sudo;

namespace ZabbixDR.Engine.Configuration.Store;

/// <summary>The copies of archives in a directory on a node.</summary>
internal static class BackupsOnNode
{
    private const string Script =
        """
        [ -d "$1" ] || exit 0
        cd -- "$1" && find . -maxdepth 1 -type f -name 'zabbix-config-*' -printf '%s %f\n'
        """;

    /// <summary>The command that a read-only account may run.</summary>
    public static ObservingQuestion Question(string directory) =>
        new(Command(directory), new Dictionary<string, string>());

    /// <summary>Lists the copies; empty where there is no such directory. It opens none.</summary>
    /// <exception cref="DrException">Those of <see cref="INode"/>.</exception>
    public static async Task<IReadOnlyList<DrConfigurationBackup>> ListAsync(
        INode node,
        string directory,
        Func<string, DateTimeOffset?> timeOf,
        CancellationToken cancellation,
        string? user = "root")
    {
        var command = user is null ? Command(directory) with { User = null, Question = null } : Command(directory);
        var result = await node.RunAsync(command, cancellation).ConfigureAwait(false);
        return
        [
            .. from line in result.Lines
               let fields = line.Split(' ', 2)
               let time = timeOf(fields[^1])
               where time is not null
               let size = long.Parse(fields[0], CultureInfo.InvariantCulture)
               select Unread(node.Name, $"{directory.TrimEnd('/')}/{fields[1]}", time.Value, size),
        ];
    }

    /// <summary>A copy that is known only from a listing.</summary>
    public static DrConfigurationBackup Unread(string place, string path, DateTimeOffset time, long size) => new()
    {
        Node = place,
        Path = path,
        CreatedAt = time,
        Size = size,
        IsEncrypted = ArchiveName.IsSealed(path),
        Status = DrConfigurationBackupStatus.Unread,
        Reason = "Test-DrConfigurationBackup opens it.",
    };

    private static ObservingCommand Command(string directory) => new("sh", "-c", Script, "sh", directory)
    {
        User = "root",
        Title = $"list configuration archives in {directory}",
        Question = $"configuration-archives{directory}",
    };
}
