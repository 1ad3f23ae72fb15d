using ZabbixDR.Engine.Recovery.Steps.Postgres;
using ZabbixDR.Engine.Recovery.Steps.SingleServer;

namespace ZabbixDR.Engine.Recovery.Everything.Surviving;

/// <summary>A data directory that is a mount point cannot be renamed. So its content is moved aside.</summary>
internal sealed record EmptyDataVolume : NodeStep
{
    // Nothing is removed before all copies are on disk, and a repeated step never copies from a partly emptied folder.
    // pgBackRest restores only into an empty directory, and fsck makes lost+found again.
    private const string Script =
        """
        set -eu
        from=$1 to=$2
        each() { find "$from/" -mindepth 1 -maxdepth 1 ! -name lost+found -exec "$@" -- {} +; }
        if [ ! -e "$to/zabbixdr-moved" ]; then
            each cp -a --remove-destination -t "$to"
            sync -f -- "$to"; : >"$to/zabbixdr-moved"; sync -f -- "$to"
        fi
        each rm -rf
        rmdir -- "$from/lost+found" 2>/dev/null || :
        sync -f -- "$from"
        """;

    public required string Data { get; init; }
    public required string Aside { get; init; }
    public required string User { get; init; }
    public required string Mark { get; init; }

    public static EmptyDataVolume Plan(ServerToRecover server, string user) => new()
    {
        Id = $"move-data-{server.Node.Name}",
        Node = server.Node.Name,
        What = $"Keep the old files of {server.DataDirectory} in {server.AsidePath}",
        Why = "pgBackRest restores only into an empty directory. Nothing is deleted.",
        Commands = [$"mv {server.DataDirectory}/* {server.AsidePath}"],
        Destructive = true,
        Idempotent = true,
        Proof = $"{server.AsideMark} exists. It is written last.",
        Undo = $"With {server.Unit} stopped: mv {server.AsidePath}/* {server.DataDirectory}",
        TimeLimit = TimeSpan.FromHours(24),
        Data = server.DataDirectory,
        Aside = server.AsidePath,
        User = user,
        Mark = server.AsideMark,
    };

    public override async Task<StepState> LookAsync(CancellationToken cancellation) =>
        await NodeFiles.StatAsync(Seen, Mark, cancellation, user: null).ConfigureAwait(false) is null
            ? StepState.NotDone($"the files are still in {Data}")
            : StepState.Done($"the files are in {Aside}");

    public override Task DoAsync(IProgress<OperationMessage>? messages, CancellationToken cancellation) =>
        Changed.RunAsync(
            OwnerScript.Marking(Mark, Aside, User, Script, Data, Aside) with { Title = What, TimeLimit = TimeLimit },
            cancellation);
}
