using ZabbixDR.Engine.Recovery.Steps.Systemd;

namespace ZabbixDR.Engine.Recovery.Steps.Files;

/// <summary>Renames the old data of a stopped service, so that it is kept.</summary>
internal sealed record MoveDataAside : NodeStep
{
    private const string Script =
        $$"""
        set -eu
        unit=$1 user=$2 member=$3 aside=$4 mark=$5
        {{StopUnit.RequireStopped}}
        data=${member%/*}
        make_folder "$data" "$user" 0700
        if [ -e "$member" ]; then rename "$member" "$aside"; fi
        as_owner "$data" sync -- "$data"
        mark "$mark"
        """;

    public required string Unit { get; init; }
    public required string User { get; init; }
    public required string Member { get; init; }
    public required string Aside { get; init; }
    public required string Mark { get; init; }

    /// <summary>Whether there was no data when the plan was made, as after the loss of its disk.</summary>
    public bool HasNoData { get; init; }

    /// <param name="unit">The service that uses the data.</param>
    /// <param name="user">The owner of the data.</param>
    /// <param name="data">The path of the data, which may not exist.</param>
    /// <param name="aside">The new name, in the same directory.</param>
    /// <param name="mark">The file that marks the step as done.</param>
    /// <param name="why">The reason in this plan.</param>
    public static MoveDataAside Plan(
        INode node, string unit, string user, string data, string aside, string mark, string why) => new()
        {
            Id = $"move-aside-{node.Name}",
            Node = node.Name,
            What = $"Keep the old data as {aside}",
            Why = why,
            Commands = [$"mv {data} {aside}"],
            Destructive = true,
            Idempotent = true,
            Proof = $"{mark} exists. It is written last.",
            Undo = $"With {unit} stopped: mv {aside} {data}",
            TimeLimit = TimeSpan.FromMinutes(1),
            Unit = unit,
            User = user,
            Member = data,
            Aside = aside,
            Mark = mark,
        };

    public override bool Displaces(string primary, string patroniUnit) => Node == primary && Unit == patroniUnit;

    public override async Task<StepState> LookAsync(CancellationToken cancellation) =>
        await NodeFiles.StatAsync(Seen, Mark, cancellation, user: null).ConfigureAwait(false) is null
            ? StepState.NotDone($"the old data, if any, is still {Member}")
            : StepState.Done($"the old data, if there was any, is {Aside}");

    public override Task DoAsync(IProgress<OperationMessage>? messages, CancellationToken cancellation) =>
        Changed.RunAsync(AsOwner.Script(Script, Unit, User, Member, Aside, Mark) with { Title = What }, cancellation);
}
