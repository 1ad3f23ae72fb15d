using ZabbixDR.Engine.Recovery.Steps.Postgres;
using ZabbixDR.Engine.Recovery.Steps.Systemd;

namespace ZabbixDR.Engine.Recovery.PointInTime.Steps;

/// <summary>Renames the recovered data to the path of the data directory.</summary>
internal sealed record PutCopyInPlace : NodeStep
{
    private const string Script =
        $$"""
        set -eu
        unit=$1 copy=$2 data=$3
        {{StopUnit.RequireStopped}}
        rename "$copy" "$data"
        as_owner "${data%/*}" sync -- "${data%/*}"
        """;

    public required string Unit { get; init; }
    public required string Copy { get; init; }
    public required string Data { get; init; }

    public static PutCopyInPlace Plan(ServerToRecover server) => new()
    {
        Id = $"put-in-place-{server.Node.Name}",
        Node = server.Node.Name,
        What = "Put the recovered data in place",
        Why = "The rename is instant and needs no disk space.",
        Commands = [$"mv {server.CopyPath} {server.DataDirectory}"],
        Idempotent = true,
        Proof = $"{server.CopyPath} no longer exists, and {server.DataDirectory} does.",
        Undo = $"With {server.Unit} stopped: mv {server.DataDirectory} {server.CopyPath}",
        TimeLimit = TimeSpan.FromMinutes(1),
        Unit = server.Unit,
        Copy = server.CopyPath,
        Data = server.DataDirectory,
    };

    public override async Task<StepState> LookAsync(CancellationToken cancellation)
    {
        var reading = new[] { Copy, Data }.Select(path => NodeFiles.StatAsync(Seen, path, cancellation));
        return await Task.WhenAll(reading).ConfigureAwait(false) is [null, not null]
            ? StepState.Done($"{Data} is the recovered data")
            : StepState.NotDone($"the recovered data is {Copy}");
    }

    public override Task DoAsync(IProgress<OperationMessage>? messages, CancellationToken cancellation) =>
        Changed.RunAsync(AsOwner.Script(Script, Unit, Copy, Data) with { Title = What }, cancellation);
}
