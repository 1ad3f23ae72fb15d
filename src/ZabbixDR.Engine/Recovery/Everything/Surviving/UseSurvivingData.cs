using ZabbixDR.Engine.Recovery.Steps.Postgres;
using ZabbixDR.Engine.Recovery.Steps.SingleServer;

namespace ZabbixDR.Engine.Recovery.Everything.Surviving;

/// <summary>
/// Takes the place of the restore. The data then recovers like a backup, and begins a new timeline. So its WAL cannot
/// collide with that of a clone of the volume, or with the open segment that the run has archived.
/// </summary>
internal sealed record UseSurvivingData : NodeStep
{
    // The number in the old host's postmaster.pid may be that of any process here. A step before has found no server.
    private const string Script = """cd -- "$1" && rm -f postmaster.pid && : >recovery.signal && sync -f .""";

    public required string Data { get; init; }
    public required string User { get; init; }
    public required string Mark { get; init; }

    /// <summary>The label of the backup set to restore if this data is rejected.</summary>
    public required string Set { get; init; }

    /// <summary>The settings of the recovery. The data's own files may have a target from an earlier one.</summary>
    public static IEnumerable<string> Settings(int timeline) =>
    [
        "recovery_target=", "recovery_target_time=", "recovery_target_xid=", "recovery_target_lsn=",
        "recovery_target_name=", $"recovery_target_timeline={timeline}",
    ];

    public static UseSurvivingData Plan(ServerToRecover server, string user, PgBackRestBackup set) => new()
    {
        Id = $"use-data-{server.Node.Name}",
        Node = server.Node.Name,
        What = $"Use the data that has survived in {server.DataDirectory}",
        Why = "It is the database of the backups, and its WAL continues the archive.",
        Commands = [$"rm -f {server.DataDirectory}/postmaster.pid", $"touch {server.DataDirectory}/recovery.signal"],
        Idempotent = true,
        Proof = $"{server.RestoredMark} exists. It is written last.",
        Undo = $"rm {server.DataDirectory}/recovery.signal",
        TimeLimit = TimeSpan.FromMinutes(1),
        Data = server.DataDirectory,
        User = user,
        Mark = server.RestoredMark,
        Set = set.Label,
    };

    public override async Task<StepState> LookAsync(CancellationToken cancellation) =>
        await NodeFiles.StatAsync(Seen, Mark, cancellation, user: null).ConfigureAwait(false) is null
            ? StepState.NotDone($"{Data} is as the old host has left it")
            : StepState.Done($"{Data} is ready for its recovery");

    public override Task DoAsync(IProgress<OperationMessage>? messages, CancellationToken cancellation) =>
        Changed.RunAsync(OwnerScript.Marking(Mark, Data, User, Script, Data) with { Title = What }, cancellation);
}
