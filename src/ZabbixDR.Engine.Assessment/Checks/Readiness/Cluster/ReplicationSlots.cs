using ZabbixDR.Engine.Nodes.Probes;
using ZabbixDR.Engine.Observation.Diagnosis;

namespace ZabbixDR.Engine.Checks.Readiness.Cluster;

/// <summary>No replication slot makes a server keep WAL until its disk is full.</summary>
internal sealed class ReplicationSlots : Check<SlotGrowth>
{
    private const string Expected = "no slot that retains WAL without a client";

    // Patroni keeps slots on every member, and advances the unused ones only once in each of its loops.
    private const int UsualSegments = 16;

    public override string Id => "cluster.slots";

    public override string Title => "No replication slot fills the disk";

    public override string Tries =>
        "Reads the WAL that each slot retains on each server, and compares it with the free space of pg_wal.";

    public override StateParts Parts => StateParts.ServerDetails;

    public override string? NotApplicable(DrTopology topology) => Sections.MissingPostgres(topology);

    public override IEnumerable<DrCheck> Evaluate(DeploymentState state, SlotGrowth facts, CheckThresholds limits) =>
        state.Servers.Where(server => server.Facts.Value is not null)
            .SelectMany(server => OfServer(state, server, facts).DefaultIfEmpty(Pass(server)))
            .Concat(Unexamined.Servers(state.Servers, Expected));

    protected override async Task<SlotGrowth> ReadAsync(
        CheckContext context, DeploymentState state, CancellationToken cancellation)
    {
        var deployment = context.Deployment;
        var retaining = state.Servers
            .Where(server => server.Facts.Value?.Slots.Any(slot => IsSuspect(state, server, slot)) is true)
            .Select(server => deployment.Nodes.Get(server.Name)).ToList();
        var disks = await context.ReadEachAsync(
            retaining, (node, stop) => NodeDisks.ReadAsync(state.Topology, node, [], stop), cancellation)
            .ConfigureAwait(false);
        var (written, _) = retaining.Count > 0 && state.Primary is { } primary
            ? await DrException.TryAsync(() => WalSinceStart.ReadAsync(
                deployment.Postgres, deployment.Nodes.Get(primary.Name), cancellation)).ConfigureAwait(false)
            : default;
        var ofWal = disks.Where(one => one.Value is not null).ToDictionary(one => one.Node, one => one.Value![0]);
        return new(ofWal, written);
    }

    private static DrCheck Pass(ServerReading server) => Verdict.Pass(
        server.Name, Expected, server.Facts.Value!.Slots is [var most, ..] ? $"{most}" : "no slot");

    // An unused slot on the primary that belongs to no member only grows, however small it is now.
    private static bool IsSuspect(DeploymentState state, ServerReading server, ReplicationSlot slot) =>
        slot.RetainedBytes > UsualSegments * server.Facts.Value!.SegmentSize
        || (slot is { IsActive: false, RetainedBytes: > 0 } && server == state.Primary
            && MemberOf(state, slot) is null);

    // Patroni names a member's slot after it (slot_name_from_member_name in dcs/__init__.py).
    private static ServerReading? MemberOf(DeploymentState state, ReplicationSlot slot) =>
        state.Servers.FirstOrDefault(server => slot.Name.Equals(
            state.MemberName(server).Replace('-', '_').Replace('.', '_'), StringComparison.OrdinalIgnoreCase));

    private static IEnumerable<DrCheck> OfServer(DeploymentState state, ServerReading server, SlotGrowth growth)
    {
        var (facts, free) = (server.Facts.Value!, growth.Disks.GetValueOrDefault(server.Name)?.Free);
        return from slot in facts.Slots
               where IsSuspect(state, server, slot)
               where slot is { IsActive: false, IsLimited: false } || slot.RetainedBytes > free
               let limit = slot.IsLimited ? "" : ", without a limit"
               let member = MemberOf(state, slot)
               let drop = LayoutAdvice.Of(state.Topology).DropSlot(slot)
               select Verdict.Warn(
                   server.Name,
                   Expected,
                   $"{slot.Name}: {ByteSize.ToText(slot.RetainedBytes)}",
                   $"{slot}{limit}{TimeLeft(state, facts, free, growth.Written)}",
                   member is null ? drop : $"Get {member} to follow the primary again: see Get-DrScenario. {drop}");
    }

    private static string TimeLeft(DeploymentState state, ServerFacts facts, long? free, WalSinceStart? written)
    {
        if (free is not { } left)
        {
            return "";
        }

        var hours = (state.Primary?.Facts.Value?.Archiver.ObservedAt - written?.From)?.TotalHours;
        var perHour = written?.Segments * facts.SegmentSize / hours;
        var time = perHour is > 0 and < double.PositiveInfinity
            ? $", and will be full in about {Ages.Text(TimeSpan.FromHours(Math.Min(left / perHour.Value, 87_600)))}"
            : "";
        return $"; the disk of pg_wal has {ByteSize.ToText(left)} free{time}";
    }
}

/// <summary>How fast retained WAL fills a disk.</summary>
/// <param name="Disks">The file system of pg_wal, for each server with a slot that may fill it.</param>
/// <param name="Written">The WAL that the primary has written lately; null if it is not known.</param>
internal sealed record SlotGrowth(IReadOnlyDictionary<string, DiskSpace> Disks, WalSinceStart? Written);
