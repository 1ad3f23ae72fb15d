using ZabbixDR.Engine.Configuration.Addresses;
using ZabbixDR.Engine.Recovery.Steps.Etcd;
using ZabbixDR.Engine.Recovery.Steps.Patroni;
using ZabbixDR.Engine.Runs.Journals;

namespace ZabbixDR.Engine.Recovery.Site;

/// <summary>Replaces old addresses in Patroni's dynamic configuration, and keeps the old one on the primary.</summary>
internal sealed record ReplaceDynamicAddresses : NodeStep
{
    public required IReadOnlyList<string> Voters { get; init; }

    public required AddressChange Change { get; init; }

    public required string Kept { get; init; }

    public static ReplaceDynamicAddresses Plan(
        INode primary, IReadOnlyList<string> voters, AddressChange change, IEnumerable<string> lines, string run)
    {
        var kept = $"{RunJournals.NodeFolder}/{run}.{AddressesInJson.DynamicFile}";
        return new()
        {
            Id = "dynamic-addresses",
            Node = primary.Name,
            What = "Replace the old addresses in Patroni's dynamic configuration",
            Why = "Patroni writes PostgreSQL's settings from it, on every server.",
            Commands = ["(etcd) put the key config", .. lines],
            Destructive = true,
            Idempotent = true,
            Proof = "The configuration in etcd has the new addresses.",
            Undo = $"patronictl edit-config --replace {kept}",
            TimeLimit = TimeSpan.FromMinutes(3),
            Voters = voters,
            Change = change,
            Kept = kept,
        };
    }

    public override IEnumerable<string?> OtherNodes() => Voters;

    // Where hosts have swapped their addresses, only the kept configuration shows which state is the old one.
    public override async Task<StepState> LookAsync(CancellationToken cancellation)
    {
        var (_, now) = await ReadAsync(cancellation).ConfigureAwait(false);
        var kept = await NodeFiles.ReadTextAsync(Seen, Kept, cancellation).ConfigureAwait(false);
        return Change.ApplyToJson(now) == now || (Change.ReusesAddresses() && (kept ?? now) != now)
            ? StepState.Done("it has the new addresses")
            : StepState.NotDone("it has the old addresses");
    }

    public override async Task DoAsync(IProgress<OperationMessage>? messages, CancellationToken cancellation)
    {
        var (leader, now) = await ReadAsync(cancellation).ConfigureAwait(false);
        await NodeFiles.WriteAsync(
            Changed, Kept, Encoding.UTF8.GetBytes(now), FileAttributesOnNode.Private, cancellation)
            .ConfigureAwait(false);
        await ConfigurationToKeep.WriteAsync(Deployment, leader, Change.ApplyToJson(now), cancellation)
            .ConfigureAwait(false);
    }

    private async Task<(string Leader, string Json)> ReadAsync(CancellationToken cancellation)
    {
        var leader = await EtcdLeader.FindAsync(Deployment.Etcd, Voters, cancellation).ConfigureAwait(false);
        var json = await ConfigurationToKeep.ReadAsync(Deployment, leader, cancellation).ConfigureAwait(false);
        return (leader, json ?? "{}");
    }
}
