using ZabbixDR.Engine.Postgres;
using ZabbixDR.Engine.Runs.Waits;

namespace ZabbixDR.Engine.Runs.Leftovers;

/// <summary>What shows whether a server is or was the primary, also while it is stopped.</summary>
/// <param name="Name">Its node.</param>
/// <param name="Status">What it answers; null if it does not.</param>
/// <param name="Control">Its control file; that of the old data if a run has moved it. Null if it has none.</param>
internal sealed record ServerData(string Name, PostgresStatus? Status, Fact<ControlFile> Control)
{
    public UnitReport? Patroni { get; init; }

    public bool RunsPatroni => Patroni is { IsUp: true };

    public bool IsWriter => Status is { IsInRecovery: false };

    public int Timeline => Math.Max(Status?.Timeline ?? 0, Control.Value?.End.Timeline ?? 0);
}
