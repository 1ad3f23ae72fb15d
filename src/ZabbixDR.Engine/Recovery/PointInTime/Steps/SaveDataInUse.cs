using ZabbixDR.Engine.Recovery.Steps.Examination;
using ZabbixDR.Engine.Recovery.Steps.Ids;
using ZabbixDR.Engine.Recovery.Steps.Postgres;

namespace ZabbixDR.Engine.Recovery.PointInTime.Steps;

/// <summary>Saves what later steps need to know of the data in use, before its server stops.</summary>
internal sealed record SaveDataInUse : NodeStep
{
    public required string Primary { get; init; }
    public required PostgresSettings Settings { get; init; }
    public required string Run { get; init; }

    public static SaveDataInUse Plan(ServerToRecover server, INode primary, PostgresSettings postgres) => new()
    {
        Id = "save-data-in-use",
        Node = server.Node.Name,
        What = "Save the last ids, and the names of the tables, hosts and users",
        Why = "The recovered data is compared with them, and must not reuse these ids.",
        Commands =
        [
            $"(psql on {primary.Name}) read the catalog and Zabbix's tables",
            $"(write) {IdCounters.FileOf(server.Run).Path}, {DataSurvey.FileOf(server.Run).Path}",
        ],
        Idempotent = true,
        Proof = $"{DataSurvey.FileOf(server.Run).Path} exists. It is written last.",
        Undo = "The files can be left in place: only root can read them.",
        TimeLimit = TimeSpan.FromMinutes(10),
        Primary = primary.Name,
        Settings = postgres,
        Run = server.Run,
    };

    public override IEnumerable<string?> OtherNodes() => [Primary];

    public override async Task<StepState> LookAsync(CancellationToken cancellation)
    {
        var path = DataSurvey.FileOf(Run).Path;
        return await NodeFiles.StatAsync(Seen, path, cancellation).ConfigureAwait(false) is null
            ? StepState.NotDone($"{path} does not exist")
            : StepState.Done($"{path} has them");
    }

    public override async Task DoAsync(IProgress<OperationMessage>? messages, CancellationToken cancellation)
    {
        var primary = new QueriedServer(RunNodes.Change(Primary), Settings);
        var ids = await IdCounters.ReadAsync(primary, cancellation).ConfigureAwait(false);
        await IdCounters.FileOf(Run).WriteAsync(Changed, ids, cancellation).ConfigureAwait(false);
        var survey = await DataSurvey.ReadAsync(primary, cancellation).ConfigureAwait(false);
        await DataSurvey.FileOf(Run).WriteAsync(Changed, survey, cancellation).ConfigureAwait(false);
    }
}
