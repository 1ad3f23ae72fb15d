using ZabbixDR.Engine.Observation.Diagnosis;

namespace ZabbixDR.Engine.Checks.Readiness.Cluster;

/// <summary>No server has read a page with a wrong checksum.</summary>
internal sealed class ChecksumFailures : Check<DeploymentState>
{
    private const string Expected = "no damaged page";

    public override string Id => "cluster.checksum-failures";

    public override string Title => "No server has damaged pages";

    public override string Tries => "Reads the checksum failures that each server has counted, and those of the "
        + "newest backup. If a backup lacks a file, it compares that file on the servers. It reads no other page: a "
        + "full backup and a drill do.";

    public override StateParts Parts => StateParts.ServerDetails | StateParts.Backups;

    public override string? NotApplicable(DrTopology topology) => Sections.MissingPostgres(topology);

    public override IEnumerable<DrCheck> Evaluate(
        DeploymentState state, DeploymentState facts, CheckThresholds limits) =>
        facts.Servers.Where(server => server.Facts.Value is not null).Select(server => server switch
        {
            _ when PageDamage.IsOn(facts, server) => Verdict.Fail(
                server.Name,
                Expected,
                PageDamage.KindOn(facts, server),
                PageDamage.Describe(facts, server),
                RemedyFor(facts, server)),
            { Facts.Value.HasChecksums: false } =>
                Verdict.Skipped(server.Name, "the database has no checksums: see backup.checksums"),
            _ => Verdict.Pass(server.Name, Expected, "none"),
        }).Concat(Unexamined.Servers(facts.Servers, Expected));

    protected override async Task<DeploymentState> ReadAsync(
        CheckContext context, DeploymentState state, CancellationToken cancellation)
    {
        using var deadline = new Deadline(context.StateTimeLimit / 2, cancellation);
        return await ReadPageDamage.RunAsync(context.Deployment, state, deadline).ConfigureAwait(false);
    }

    private static string RemedyFor(DeploymentState state, ServerReading server)
    {
        var reset = $"Reset-PatroniMember {state.MemberName(server)} -Wait";
        var way = (server == state.Primary, PageDamage.FindUndamaged(state)) switch
        {
            (false, _) when ReplicaBackup.Among(state.Backups.Value?.BackupsOf(null) ?? []) is { IsDamaged: true }
                && state.Servers.Count > 1 => $"Then run Invoke-PgBackRestBackup -Type Full and {reset}.",
            (false, _) when state.Servers.Count > 1 => $"Then rebuild the standby: {reset}.",
            (_, { } standby) => $"If those tables can be read on {standby}, run Invoke-PatroniSwitchover "
                + $"{state.MemberName(standby)}, Invoke-PgBackRestBackup -Type Full and {reset}.",
            _ => $"No undamaged standby is following the primary: Restore-PgPointInTime -Latest -Node {server} "
                + "recovers the database from the newest intact backup.",
        };
        return $"Check the storage of {server}. {way} A damaged index needs only REINDEX, and then a full backup.";
    }
}
