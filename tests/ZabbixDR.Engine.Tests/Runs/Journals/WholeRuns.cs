using ZabbixDR.Engine.Runs.Journals;

namespace ZabbixDR.Engine.Tests.Runs.Journals;

internal static class WholeRuns
{
    /// <summary>Relates runs that are all read already.</summary>
    public static void Relate(IReadOnlyCollection<RunHistory> runs) => Assert.True(
        RunSuccession.RelateAsync(runs, runs, run => Task.FromResult<RunEffect?>(RunEffect.Of(run)))
            .IsCompletedSuccessfully);
}
