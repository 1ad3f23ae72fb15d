using ZabbixDR.Engine.Runs.Journals;
using ZabbixDR.Engine.Runs.Locks;

namespace ZabbixDR.Engine.Recovery.Steps.Postgres;

/// <summary>
/// Saves the password hashes of the database roles. The recovered database has those of the target time.
/// </summary>
internal sealed record SavePasswords : NodeStep
{
    private static readonly FileAttributesOnNode s_secret =
        new("root", "root", UnixFileMode.UserRead | UnixFileMode.UserWrite);

    public required string Primary { get; init; }
    public required string User { get; init; }
    public required IReadOnlyList<string> Ask { get; init; }
    public required string File { get; init; }

    /// <summary>The file with the hashes, on the node to recover. Only root can read it.</summary>
    public static string FileOf(string run) => $"{RunJournals.NodeFolder}/{run}.passwords";

    /// <param name="node">The node to recover.</param>
    /// <param name="primary">The server that the hashes are read from.</param>
    /// <param name="postgres">The connection settings.</param>
    public static SavePasswords Plan(INode node, INode primary, PostgresSettings postgres, string run)
    {
        var ask = Psql.OnCluster(postgres, RolePasswords.Query);
        return new SavePasswords
        {
            Id = "save-passwords",
            Node = node.Name,
            What = "Save the password hashes of the database roles",
            Why = "Zabbix and other services log in with the current passwords. The recovered database has older ones.",
            Commands = [$"(on {primary.Name}) {ask.Shown}", $"(write) {FileOf(run)}"],
            Preparatory = true,
            Idempotent = true,
            Proof = $"{FileOf(run)} exists.",
            Undo = "The file can be left in place: only root can read it.",
            TimeLimit = TimeSpan.FromMinutes(1),
            Primary = primary.Name,
            User = postgres.User,
            Ask = [.. ask.Arguments],
            File = FileOf(run),
        };
    }

    public override IEnumerable<string?> OtherNodes() => [Primary];

    public override async Task<StepState> LookAsync(CancellationToken cancellation) =>
        await NodeFiles.StatAsync(Seen, File, cancellation).ConfigureAwait(false) is null
            ? StepState.NotDone($"{File} does not exist")
            : StepState.Done($"{File} has the hashes");

    public override async Task DoAsync(IProgress<OperationMessage>? messages, CancellationToken cancellation)
    {
        var ask = Psql.StoredQuery(User, Ask);
        var hashes = (await RunNodes.Observe(Primary).RunAsync(ask, cancellation).ConfigureAwait(false)).Output;
        await NodeFiles.WriteAsync(Changed, File, Encoding.UTF8.GetBytes(hashes), s_secret, cancellation)
            .ConfigureAwait(false);
    }
}
