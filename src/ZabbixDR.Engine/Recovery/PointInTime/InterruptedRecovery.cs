using ZabbixDR.Engine.Recovery.PointInTime.Steps;
using ZabbixDR.Engine.Recovery.Steps.Examination;
using ZabbixDR.Engine.Recovery.Steps.Files;
using ZabbixDR.Engine.Recovery.Steps.Patroni;
using ZabbixDR.Engine.Recovery.Steps.Postgres;
using ZabbixDR.Engine.Runs.Journals;
using ZabbixDR.Engine.Runs.Leftovers;
using ZabbixDR.Engine.Runs.Plans;

namespace ZabbixDR.Engine.Recovery.PointInTime;

/// <summary>Where a point-in-time recovery that has not ended stands, by its journal and the servers.</summary>
internal sealed class InterruptedRecovery(RunHistory history)
{
    // Zabbix always writes, so each resume loses a little more. The operator has agreed to the loss "until the
    // cutover", which covers a quick repair, but not a night.
    private static readonly TimeSpan s_agreedDelay = TimeSpan.FromMinutes(15);

    /// <summary>The primary when the plan was made; null if there was none.</summary>
    public string? OldPrimary => Plan.First<ArchiveCurrentWal>()?.Node;

    public string Target => Plan.Step<RestoreBackupSet>().Node!;

    /// <summary>Until the old primary is stopped, its loss is a failover. Other nodes can be led back later.</summary>
    public bool CanDropNodes =>
        !history.Dropped.Contains(Target)
        && !(history.Dropped.Contains(OldPrimary) && StopOf(OldPrimary!) is null)
        && (history.SkipsBackup
            || !Plan.Steps.OfType<TakeFullBackup>().Any(step => history.IsDropped(step) && !history.IsDone(step)));

    private DrPlan Plan => history.Plan;

    private bool HasStoppedPatroni =>
        PointInTimeUndoPlan.Begun(history).Exists(fence => PointInTimeUndoPlan.IsPatroni(history, fence));

    public LeftData? DataLeftOn(string node)
    {
        var (restore, move) = (Plan.Step<RestoreBackupSet>(), Plan.First<MoveDataAside>() as MoveDataAside);
        if (node != Target)
        {
            return history.PastReturn is null ? null : new(history, LeftDataKind.Outdated);
        }

        return move switch
        {
            _ when !history.HasBegun(restore) => null,
            null => new(history, LeftDataKind.HalfRestored, restore.Data),
            _ when !history.HasBegun(move) => new(history, LeftDataKind.Copy, restore.Data),
            _ => new(history, LeftDataKind.Moved, move.Aside),
        };
    }

    public Supersession? FindOvertaking(RunLeftovers found)
    {
        if (Plan.First<WaitForWrites>() is { } promotion && history.IsDone(promotion))
        {
            return null;
        }

        var servers = found.Servers.Where(server => server.Name != Target || history.PastReturn is null);
        return servers.FirstOrDefault(server => HasLed(server, found)) is { } primary
            ? new($"{primary.Name} has been the primary in the meantime", AllowsUndo: !HasStoppedPatroni)
            : null;
    }

    /// <summary>The loss grows for as long as the old primary serves. A recovery to the end has none.</summary>
    public async Task<ResumeLoss?> ReadLossAsync(
        DeploymentSession deployment, RunLeftovers found, CancellationToken cancellation)
    {
        // A primary that does not answer just now may have served all night, so the journal decides.
        var stop = PointInTimeUndoPlan.Patronis(history).Where(one => one.Node == OldPrimary && history.IsDone(one))
            .Select(history.Last).FirstOrDefault();
        if (Plan.Request is PointInTimeRequest { Target.Kind: RecoveryTargetKind.Latest, Timeline: null })
        {
            return null;
        }

        var start = history.Lines.Min(line => line.At);
        if (history.PastReturn is not null
            || (found.Writers.FirstOrDefault()?.Name ?? (stop is null ? OldPrimary : null)) is not { } primary)
        {
            return stop is null ? null : new(
                $"at the start, {Plan.Loses}; now also the {Ages.Text(stop.At - start)} until {OldPrimary} was stopped",
                ExceedsConsent: false);
        }

        var (node, since) = (deployment.Nodes.Get(primary), history.Lines.Max(line => line.At));
        var reading = () => UndoneChanges.SinceAsync(node, deployment.Topology.Postgres!, since, cancellation);
        var (changes, unread) = await DrException.TryAsync(reading).ConfigureAwait(false);
        var pause = Clock.Now > since ? Clock.Now - since : TimeSpan.Zero;
        var age = since + pause - start;
        var named = changes is [_, ..] ? $", during which {NameList.Of(changes, 5)}" : "";
        var isUnknown = unread is { IsUnanswered: true };
        named = isUnknown ? $", and the changes made in Zabbix since then are unknown ({unread!.Finding})" : named;
        return new ResumeLoss(
            $"at the start, {Plan.Loses}; now also the {Ages.Text(age)} since. The run has been idle for "
            + $"{Ages.Text(pause)}{named}",
            isUnknown || pause > s_agreedDelay || changes is [_, ..]);
    }

    private bool HasLed(ServerData server, RunLeftovers found)
    {
        var stop = StopOf(server.Name);
        if (server.IsWriter && (stop is not null || OldPrimary is null))
        {
            return true;
        }

        // The control file of restored data says nothing about the old data.
        if (DataLeftOn(server.Name) is { Kind: LeftDataKind.Moved or LeftDataKind.HalfRestored })
        {
            return false;
        }

        if (stop?.Facts?.GetValueOrDefault(StopLeftoverServer.CheckpointFact) is { } checkpoint
            && server.Control.Value is { IsOfPrimary: true } control && $"{control.Checkpoint}" != checkpoint)
        {
            return true;
        }

        // Each promotion begins a timeline. Before the first check of the primary, the run can still take a higher one.
        var verified = history.Lines.Select(line => line.Facts?.GetValueOrDefault(VerifyPrimaryUnchanged.Timeline))
            .LastOrDefault(timeline => timeline is not null);
        if (verified is not null)
        {
            return (server.IsWriter && server.Name != OldPrimary)
                || server.Timeline > int.Parse(verified, CultureInfo.InvariantCulture);
        }

        return stop is not null && found.BlockOn(server.Name, NodeRole.Postgres) is null
            && Plan.First<VerifyTargetReachable>() is VerifyTargetReachable path && server.Timeline > path.Timeline;
    }

    private JournalLine? StopOf(string node) => Plan.Steps.OfType<StopLeftoverServer>()
        .Where(step => step.Node == node && history.IsDone(step)).Select(history.Last).FirstOrDefault();
}
