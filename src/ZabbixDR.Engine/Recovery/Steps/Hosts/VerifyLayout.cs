using ZabbixDR.Engine.Configuration.Compare;
using ZabbixDR.Engine.Configuration.Layout;

namespace ZabbixDR.Engine.Recovery.Steps.Hosts;

/// <summary>
/// Compares the links and folders of a rebuilt host with those of the old one. The services work by now, so a
/// difference only leaves the step incomplete.
/// </summary>
internal sealed record VerifyLayout : NodeStep
{
    public required IReadOnlyList<LayoutEntry> Layout { get; init; }

    /// <summary>Plans the step; null if the archive has no layout.</summary>
    public static VerifyLayout? Plan(INode node, IReadOnlyList<LayoutEntry> layout) => layout.Count == 0 ? null : new()
    {
        Id = $"verify-layout-{node.Name}",
        Node = node.Name,
        What = "Compare the links and folders with those of the old host",
        Why = "A mount can hide a restored folder, "
            + "and a restore of the data can turn a link such as pg_wal into a folder.",
        Commands = [SafeText.Of($"(stat) {NameList.Of(layout.Select(entry => entry.Path), 5)}")],
        Idempotent = true,
        Proof = "Each link has its old target, and each folder its old owner and mode.",
        Undo = "Nothing to undo: the step only reads.",
        TimeLimit = TimeSpan.FromMinutes(3),
        Layout = layout,
    };

    public override async Task<StepState> LookAsync(CancellationToken cancellation)
    {
        var live = await LiveConfiguration.StatAsync(Seen, Layout.Select(entry => entry.Path), cancellation)
            .ConfigureAwait(false);
        var found = Layout.Select(one => one.DifferenceTo(live.GetValueOrDefault(one.Path))).OfType<string>().ToList();
        return found.Count == 0
            ? StepState.Done("they are as on the old host")
            : StepState.Incomplete(string.Join("; ", found));
    }

    public override Task DoAsync(IProgress<OperationMessage>? messages, CancellationToken cancellation) =>
        Task.CompletedTask;
}
