using ZabbixDR.Engine.Nodes.Units;
using ZabbixDR.Engine.Recovery.Steps.Etcd;

namespace ZabbixDR.Engine.Recovery.EtcdRestore.Steps;

/// <summary>
/// Restores a snapshot on a member, beside the data in use, as a transient unit. A lack of space, a bad file or a wrong
/// tool then causes an error before anything stops.
/// </summary>
internal sealed record RestoreBeside : UnitStep
{
    // etcd recommends this number (etcd.io, Disaster recovery, "Restoring with revision bump"). No cluster uses more
    // revisions between two snapshots.
    private const string RevisionsAhead = "1000000000";

    // The owner of the data directory does all of the work. The mark is written last, once all data is on disk. The
    // restore of some gigabytes takes as long as the disk needs to write them.
    private const string Script =
        """
        set -eu
        out=$1; shift
        remove "$out"
        as_owner "${out%/*}" "$@"
        as_owner "${out%/*}" sync -f -- "$out"
        as_owner "$out" touch -- "$out/complete"
        as_owner "$out" sync -- "$out/complete" "$out"
        """;

    public required string New { get; init; }
    public required string Mark { get; init; }
    public required IReadOnlyList<string> Command { get; init; }

    /// <param name="bumps">
    /// Whether to raise the revision above those that the old cluster has used since the snapshot. A client that
    /// watches from one of them then learns that it has missed changes. All members must do the same.
    /// </param>
    public static RestoreBeside Plan(MemberToRestore member, SnapshotToRestore snapshot, string run, bool bumps)
    {
        var tool = Tool(member, snapshot, $"zabbixdr-{run}", bumps);
        var revisions = bumps
            ? $"Revisions continue {RevisionsAhead} above that of the snapshot. "
                + "If etcd was restored since the snapshot, restart other clients that watch it."
            : "One of the tools cannot raise the revision (--bump-revision). "
                + "So the revisions since the snapshot are used again. Restart clients that watched etcd before.";
        return new RestoreBeside
        {
            Id = $"restore-{member.Node.Name}",
            Node = member.Node.Name,
            What = $"Restore the snapshot into {member.NewPath}, next to the live data",
            Why = "An error here occurs before anything stops. "
                + $"The new cluster token keeps members of the old cluster out. {revisions}",
            Commands = [$"(as {member.Config.User}) {ShellQuoting.Quote(tool)}"],
            Preparatory = true,
            Idempotent = true,
            Proof = $"{member.NewPath}/complete exists. It is written last.",
            Undo = "The run deletes the restored data at the end. It is also safe to keep.",
            TimeLimit = TimeSpan.FromMinutes(10) + TimeSpan.FromSeconds(snapshot.Size >> 20),
            Run = run,
            New = member.NewPath,
            Mark = member.SwapMark,
            Command = [.. tool],
        };
    }

    public override async Task<StepState> LookAsync(CancellationToken cancellation)
    {
        if (await NodeFiles.StatAsync(Seen, Mark, cancellation, user: null).ConfigureAwait(false) is not null)
        {
            return StepState.Done("the restored data is already in place");
        }

        return await NodeFiles.StatAsync(Seen, $"{New}/complete", cancellation).ConfigureAwait(false) is null
            ? StepState.NotDone($"{New} is missing or incomplete")
            : StepState.Done($"{New} is complete");
    }

    public override async Task DoAsync(IProgress<OperationMessage>? messages, CancellationToken cancellation)
    {
        var arguments = AsOwner.Arguments(Script, [New, .. Command]);
        var request = new UnitRequest(WorkUnit, "sh", arguments);
        var (end, said) = await FollowAsync(request, cancellation).ConfigureAwait(false);
        if (!end.Succeeded)
        {
            throw RestoreFailed(end, said);
        }

        await ForgetAsync(cancellation).ConfigureAwait(false);
    }

    private static string[] Tool(MemberToRestore member, SnapshotToRestore snapshot, string token, bool bumps) =>
    [
        "env", "ETCDCTL_API=3", member.Tool, "snapshot", "restore", member.CopyPath,
        "--name", member.Config.Name,
        "--data-dir", member.NewPath,
        "--initial-cluster", member.Config.InitialCluster,
        "--initial-cluster-token", token,
        "--initial-advertise-peer-urls", member.Config.PeerUrls,
        .. snapshot.HasChecksum ? Array.Empty<string>() : ["--skip-hash-check"],
        .. bumps ? new[] { "--bump-revision", RevisionsAhead, "--mark-compacted" } : [],
    ];

    /// <error>The etcd tool failed to restore the snapshot.</error>
    private DrException RestoreFailed(UnitReading end, string said)
    {
        const int MostSaid = 1000;
        var exitCode = end.ExitCode is { } code ? $", exit code {code}" : "";
        return DrException.Of(
            DrErrorKind.Remote,
            Node,
            "Restoring the snapshot next to the live data",
            $"{end.State}{exitCode}: {(said.Length > MostSaid ? said[^MostSaid..] : said)}",
            "");
    }
}
