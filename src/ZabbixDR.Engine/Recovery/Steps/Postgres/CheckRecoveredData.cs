using ZabbixDR.Engine.Postgres;
using ZabbixDR.Engine.Runs;
using ZabbixDR.Engine.Zabbix;

namespace ZabbixDR.Engine.Recovery.Steps.Postgres;

/// <summary>
/// Checks the recovered database: whether it is Zabbix's, how much it holds, and how new its data is.
/// </summary>
internal sealed record CheckRecoveredData : StandaloneServerStep
{
    private const string NotChecked = "not checked by the backup";
    private const string Wrong = "wrong in the backup";
    private static readonly TimeSpan s_limit = TimeSpan.FromMinutes(5);
    private StepState _look = StepState.NotDone("the database was not checked yet");

    public required RecoveryTarget Target { get; init; }

    /// <summary>What the backup found about the page checksums, in words.</summary>
    public string PageChecksums { get; init; } = NotChecked;

    public static CheckRecoveredData Plan(
        ServerToRecover server,
        StandaloneServer standalone,
        RecoveryTarget target,
        PgBackRestBackup set,
        PostgresSettings postgres) => new()
        {
            Id = $"check-data-{server.Node.Name}",
            Node = server.Node.Name,
            What = "Read Zabbix's version, hosts, items and newest value from the recovered database",
            Why = "This is the last check before Zabbix gets this data. Up to this point, a rollback loses nothing.",
            Commands = [$"(psql, in database {postgres.Database}) read dbversion, hosts, items and the history tables"],
            Idempotent = true,
            Proof = "The queries show that it is a Zabbix database. A value newer than the target causes a warning.",
            Undo = "Nothing to undo: the step only reads.",
            TimeLimit = 2 * s_limit,
            Server = standalone,
            Target = target,
            PageChecksums = set.HasPageErrors switch
            {
                true => Wrong,
                false => "correct in the backup",
                null => NotChecked,
            },
        };

    public override Task<StepState> LookAsync(CancellationToken cancellation) => Task.FromResult(_look);

    public override async Task DoAsync(IProgress<OperationMessage>? messages, CancellationToken cancellation)
    {
        await EnsureAsync(cancellation).ConfigureAwait(false);
        var database = Server.Settings.Database;
        var (content, failure) = await DrException.TryAsync(() => ReadAsync(database, cancellation))
            .ConfigureAwait(false);
        if (failure is { Kind: DrErrorKind.Unreachable or DrErrorKind.Timeout })
        {
            throw failure;
        }

        // src/backend/utils/init/postinit.c, InitPostgres.
        string[] lost = [$"database \"{database}\" does not exist", "cannot connect to invalid database"];
        if (failure is not null && lost.Any(words => failure.ProgramError.Contains(words, StringComparison.Ordinal)))
        {
            throw PointInTimeErrors.DatabaseMissing(Node, What, database, failure);
        }

        // src/backend/utils/fmgr/dfmgr.c. Without its version of TimescaleDB, a database answers no query.
        if (failure is not null && failure.ProgramError.Contains("could not access file", StringComparison.Ordinal))
        {
            throw PointInTimeErrors.ExtensionLibraryMissing(Node, What, failure);
        }

        // The data may be right even so. The copy cannot be changed, so nobody could mend the cause.
        if (content is null)
        {
            var why = failure!.ProgramError.Contains(ZabbixContent.IsLocked, StringComparison.Ordinal)
                ? "the excluded transaction still locks one of Zabbix's tables, until the cutover"
                : failure.Finding;
            Warn($"The content of database {database} was not checked: {why}");
        }

        if (content?.WhyBeyond(Target) is { } beyond)
        {
            Warn(beyond);
        }

        // pgBackRest also reports "no errors" if there was nothing to check.
        var setting = await Server.AskAsync(
            Changed, Psql.MaintenanceDatabase, s_limit, cancellation, "SHOW data_checksums").ConfigureAwait(false);
        var checksums = setting == "off" ? "not checked: the database has no checksums" : PageChecksums;
        if (checksums == Wrong)
        {
            Warn("The backup found pages with wrong checksums, and the recovered data has them too.");
        }

        var facts = (content?.ByName ?? []).Append(new("page checksums", checksums)).ToList();
        _look = StepState.Done(string.Join(", ", facts.Select(fact => $"{fact.Key} {fact.Value}"))) with
        {
            Facts = facts.ToDictionary(fact => PointInTimeFacts.Check + fact.Key, fact => fact.Value),
        };

        void Warn(string text) => messages?.Report(new OperationMessage(IsWarning: true, text));
    }

    private async Task<ZabbixContent> ReadAsync(string database, CancellationToken cancellation)
    {
        if (await FindSchemaAsync(s_limit, cancellation).ConfigureAwait(false) is not { Owner: { } owner } schema)
        {
            throw ZabbixContent.ZabbixTablesMissing(Seen, database);
        }

        var query = $"SET search_path = {schema.Quoted}; {ZabbixContent.Query}";
        var psql = new Psql(Server.Reached with { Database = database }, query)
        {
            Role = owner,
            TimeLimit = s_limit,

            // An error then has its SQLSTATE.
            Variables = [("VERBOSITY", "verbose")],
        };
        return ZabbixContent.Parse(await psql.ReadAsync(Seen, cancellation).ConfigureAwait(false));
    }
}
