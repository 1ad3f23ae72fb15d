namespace ZabbixDR.Engine.Checks;

/// <summary>Makes the verdict. The prompt, the schedule, monitoring and the report all take it from here.</summary>
public static class ReadinessSummary
{
    /// <summary>Summarizes results. Without a result, or with only skipped ones, the verdict is Unknown.</summary>
    /// <param name="checks">The results, as <see cref="CheckRun"/> returns them.</param>
    public static DrReadinessSummary Of(IEnumerable<DrCheck> checks)
    {
        var all = checks.Select(check => check.CountsAsFail ? check with { Status = CheckStatus.Fail } : check)
            .ToList();
        var findings = all.Where(check => check.Status is not (CheckStatus.Pass or CheckStatus.Skipped))
            .OrderBy(Urgency).ThenBy(check => check.CausedBy is not null).ThenBy(Place)
            .ToLookup(check => check.IsAccepted);
        List<DrCheck> open = [.. findings[false]];
        var skipped = all.Count(check => check.Status == CheckStatus.Skipped);
        return new DrReadinessSummary
        {
            Verdict = open.FirstOrDefault()?.Status switch
            {
                CheckStatus.Fail => DrReadinessVerdict.NotReady,
                CheckStatus.Error => DrReadinessVerdict.Unknown,
                CheckStatus.Warn => DrReadinessVerdict.ReadyWithWarnings,
                _ => skipped == all.Count ? DrReadinessVerdict.Unknown : DrReadinessVerdict.Ready,
            },
            CheckedAt = Clock.Now,
            PassCount = all.Count(check => check.Status == CheckStatus.Pass),
            WarnCount = open.Count(check => check.Status == CheckStatus.Warn),
            FailCount = open.Count(check => check.Status == CheckStatus.Fail),
            ErrorCount = open.Count(check => check.Status == CheckStatus.Error),
            SkippedCount = skipped,
            AcceptedCount = findings[true].Count(),
            Findings = open,
            Accepted = [.. findings[true]],
            Checks = all,
        };
    }

    /// <summary>Whether these are all the results of one check: no filter has removed any.</summary>
    internal static bool IsWhole(IReadOnlyCollection<DrCheck> results) =>
        results.Count > 0 && results.All(result => result.ResultCount == results.Count);

    private static int Urgency(DrCheck check) => check.Status switch
    {
        CheckStatus.Fail => 0,
        CheckStatus.Error => 1,
        _ => 2,
    };

    // The ids of other commands come last.
    private static int Place(DrCheck check) => RegisteredCheck.Find(check.Id)?.FixOrder ?? int.MaxValue;
}
