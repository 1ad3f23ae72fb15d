using ZabbixDR.Engine.Recovery.EtcdRestore.Steps;
using ZabbixDR.Engine.Recovery.Steps.Etcd;
using ZabbixDR.Engine.Recovery.Steps.Patroni;
using ZabbixDR.Engine.Runs.Journals;
using ZabbixDR.Engine.Runs.Leftovers;

namespace ZabbixDR.Engine.Recovery.EtcdRestore;

/// <summary>How a restore of etcd goes on without a node. Patroni stays frozen until it has ended.</summary>
internal static class InterruptedRestore
{
    /// <summary>Most members must be left, and each needs the first data of a fresh cluster.</summary>
    public static bool CanDropNodes(RunHistory history) =>
        HasMajority(history) && history.StepsLeft.OfType<CopySeed>().All(step => !history.Dropped.Contains(step.From));

    public static bool HasMajority(RunHistory history)
    {
        var members = history.Plan.Steps.OfType<SwapMember>().ToList();
        return history.Dropped is [] || members.Count(history.IsDropped) * 2 < members.Count;
    }

    /// <summary>The restored keys do not show which standby had every commit of a lost primary.</summary>
    public static ResumeLoss? FindLoss(RunHistory history, RunLeftovers found) =>
        history.Plan.Steps.OfType<ReplacePatroni>().FirstOrDefault(step => step.Leads)?.Node is { } primary
            && found.Silent.Contains(primary)
            ? new($"not known: the commits of {primary} that no standby has", ExceedsConsent: true)
            : null;

    /// <summary>The server that the operator has chosen. That holds until a Patroni may have led.</summary>
    public static string? ChosenLeader(RunHistory history) => history.Plan.Request switch
    {
        _ when history.Plan.Steps.OfType<ReplacePatroni>().Any(history.HasBegun) => null,
        EtcdRestoreRequest restore => restore.Leader,
        EtcdFreshRequest fresh => fresh.Leader,
        _ => null,
    };

    /// <inheritdoc cref="Runs.Plans.RecoveryRequest.RepeatIfEtcdIsMixed"/>
    public static CmdletCall? RepeatIfMixed(
        RunHistory history, Func<string, bool> answers, string? snapshot, bool force, string? leader, bool isFresh) =>
        IsMixed(history, answers)
            ? new CmdletCall("Restore-EtcdSnapshot").On(snapshot).With("Fresh", isFresh).With("Force", force)
                .With("Leader", leader)
            : null;

    private static bool IsMixed(RunHistory history, Func<string, bool> answers)
    {
        var swaps = history.Plan.Steps.OfType<SwapMember>().Where(swap => answers(swap.Node!)).ToList();
        return swaps.Count > 1 && swaps.Exists(history.HasBegun)
            && (history.UndoneBy is not null || !swaps.TrueForAll(history.IsDone));
    }
}
