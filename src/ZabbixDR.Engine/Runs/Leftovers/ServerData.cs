using ZabbixDR.Engine.Patroni.Config;
using ZabbixDR.Engine.Runs.Waits;

namespace ZabbixDR.Engine.Runs.Leftovers;

/// <summary>What a server shows of its role and its data, also while it is stopped.</summary>
/// <param name="Name">Its node.</param>
/// <param name="Status">What it answers; null if it does not.</param>
/// <param name="Control">Its control file; that of the old data if a run has moved it. Null if it has none.</param>
internal sealed record ServerData(string Name, PostgresStatus? Status, Fact<ControlFile> Control)
{
    public UnitReport? Patroni { get; init; }

    /// <summary>Whether it has a control file that can be opened, but whose content is not valid.</summary>
    public bool IsControlDamaged { get; init; }

    /// <summary>The measured end of its WAL. It is read only while no server accepts writes.</summary>
    public WalEnd? Wal { get; init; }

    public string? WhyUnmeasured { get; init; }

    public bool HasBackupLabel { get; init; }

    /// <summary>Its patroni.yml; null if that was not read. It is read with its WAL.</summary>
    public PatroniOnNode? Settings { get; init; }

    /// <summary>Whether the tags in its patroni.yml forbid its promotion. They are read with its WAL.</summary>
    public bool IsBarred { get; init; }

    /// <summary>Whether it is a backup that is not consistent yet (was_restored_from_backup in Patroni).</summary>
    public bool IsRestored => HasBackupLabel || Control.Value is { IsInBackupRecovery: true };

    /// <summary>Whether it last ran as a primary. A backup's control file says that of its source.</summary>
    public bool WasPrimary => !IsRestored && Control.Value is { IsOfPrimary: true };

    public string? Database => Control.Value?.SystemIdentifier ?? Status?.SystemIdentifier;

    /// <summary>The measured end, or else a position that it has reached at least; null if none is known.</summary>
    public WalEnd? KnownEnd =>
        Wal ?? (new[] { Status?.Lsn, Control.Value?.End.Lsn }.Max() is { } least ? WalEnd.At(Timeline, least) : null);

    /// <summary>The clause that says why <see cref="Wal"/> is null.</summary>
    public string Unmeasured => Control.Value is null
        ? $"the control file of {Name} cannot be read"
        : $"the end of the WAL of {Name} is not known{(WhyUnmeasured is null ? "" : $" ({WhyUnmeasured})")}";

    public bool RunsPatroni => Patroni is { IsUp: true };

    public bool IsWriter => Status is { IsInRecovery: false };

    public int Timeline => Math.Max(Status?.Timeline ?? 0, Control.Value?.End.Timeline ?? 0);
}
