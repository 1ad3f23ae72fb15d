using ZabbixDR.Engine.Observation;
using ZabbixDR.Engine.Zabbix;

namespace ZabbixDR.Engine.Recovery.Steps.Zabbix;

/// <summary>Writes the <see cref="ItemBaseline"/>. A query that fails must not keep Zabbix from starting.</summary>
internal sealed record RecordItems : NodeStep
{
    public required string Primary { get; init; }

    public required string Run { get; init; }

    public static bool IsFor(INode node) =>
        node.Definition.Roles.Any(role => role is NodeRole.ZabbixServer or NodeRole.Proxy);

    public static RecordItems Plan(INode node, INode primary, string run) => new()
    {
        Id = $"record-items-{node.Name}",
        Node = node.Name,
        What = "Record which items are unsupported before Zabbix starts",
        Why = "Readiness then names the items that become unsupported on the new host.",
        Commands = [$"(psql) SELECT itemid FROM item_rtdata WHERE state = 1, into {ItemBaseline.Path}"],
        Idempotent = true,
        Proof = "The file names this run.",
        Undo = "Nothing to undo: only readiness reads the file.",
        TimeLimit = TimeSpan.FromMinutes(2),
        Primary = primary.Name,
        Run = run,
    };

    public override async Task<StepState> LookAsync(CancellationToken cancellation) =>
        await NodeFiles.StatAsync(Seen, ItemBaseline.Path, cancellation).ConfigureAwait(false) is not null
        && await ItemBaseline.ReadAsync(Seen, cancellation).ConfigureAwait(false) is var found && found.Run == Run
            ? StepState.Done(found.LastItem is null ? "they are not known" : $"unsupported: {found.Unsupported.Length}")
            : StepState.NotDone("they were not recorded yet");

    public override async Task DoAsync(IProgress<OperationMessage>? messages, CancellationToken cancellation)
    {
        using var deadline = new Deadline(TimeSpan.FromSeconds(30), cancellation);
        var (primary, server) = (Deployment.Nodes.Get(Primary), Deployment.Topology.Postgres!);
        var (read, failure) = await deadline.AskAsync(
            Primary,
            "Reading the unsupported items",
            stop => OwnerQuery.ReadAsync<ItemBaseline>(primary, server, ItemBaseline.Query, stop))
            .ConfigureAwait(false);
        if (failure is not null)
        {
            messages?.Report(new OperationMessage(IsWarning: true, failure.Message));
        }

        var content = JsonSerializer.SerializeToUtf8Bytes((read?.FirstOrDefault() ?? new(null, [])) with { Run = Run });
        var attributes = new FileAttributesOnNode("root", "root", UnixFileMode.UserRead | UnixFileMode.UserWrite);
        await NodeFiles.WriteAsync(Changed, ItemBaseline.Path, content, attributes, cancellation).ConfigureAwait(false);
    }
}
