using ZabbixDR.Engine.Checks.Readiness.Cluster;
using ZabbixDR.Engine.Checks.Readiness.Schedules;

namespace ZabbixDR.Engine.Checks;

/// <summary>Finds the classes of the readiness checks in <see cref="RegisteredCheck.All"/>, and selects them.</summary>
public static class ReadinessChecks
{
    // A class whose constructor has parameters must be created by name, here or in Find.
    private static readonly Lazy<IReadinessCheck[]> s_checks = new(() =>
    [
        .. from type in typeof(ReadinessChecks).Assembly.GetTypes()
           where type.IsAssignableTo(typeof(IReadinessCheck)) && type.GetConstructor([]) is not null
           select (IReadinessCheck)Activator.CreateInstance(type)!,
        .. Enum.GetValues<DrScheduledJob>().Select(job => new ScheduledJobRuns(job)),
    ]);

    /// <summary>The ids of the checks of all layouts.</summary>
    public static IReadOnlyList<string> Ids => RegisteredCheck.Ids;

    /// <summary>All checks with what they verify and try, for the manual.</summary>
    public static IEnumerable<(string Id, string Title, string Tries)> Titles =>
        Find(Ids, LayoutAdvice.Cluster).Select(check => (check.Id, check.Title, check.Tries));

    /// <summary>
    /// The ids that patterns select. Each pattern must match, and one id must remain: else a gate would pass without
    /// the checks that were meant.
    /// </summary>
    /// <param name="topology">The topology, whose layout has the checks.</param>
    /// <param name="included">The patterns of the checks to run.</param>
    /// <param name="excluded">The patterns of the checks to leave out.</param>
    /// <param name="matcher">Makes the test for an id from a pattern.</param>
    /// <exception cref="DrException"><c>ReadinessCheckUnknown</c>, <c>ReadinessChecksExcluded</c>.</exception>
    public static IReadOnlyList<string> Matching(
        DrTopology topology,
        IEnumerable<string> included,
        IEnumerable<string> excluded,
        Func<string, Func<string, bool>> matcher)
    {
        var own = IdsOf(topology);
        var ids = included.SelectMany(Of).Except(excluded.SelectMany(Of)).ToList();
        return ids.Count > 0 ? ids : throw ReadinessChecksExcluded();

        List<string> Of(string pattern) => own.Where(matcher(pattern)).ToList() is [_, ..] found
            ? found
            : throw ReadinessCheckUnknown(pattern, own);
    }

    /// <summary>The checks of a deployment. Those of another layout have no result, not even Skipped.</summary>
    internal static IReadOnlyList<IReadinessCheck> Of(DrTopology topology) =>
        Find(IdsOf(topology), LayoutAdvice.Of(topology));

    /// <summary>The ids of the checks of a deployment.</summary>
    public static IReadOnlyList<string> IdsOf(DrTopology topology) =>
        [.. RegisteredCheck.All.Select(check => (check.Layouts, check.Id)).For(topology.Layout())];

    /// <summary>The checks of a deployment that have these ids.</summary>
    internal static IEnumerable<IReadinessCheck> With(DrTopology topology, IReadOnlyCollection<string> ids) =>
        Of(topology).Where(check => ids.Contains(check.Id));

    private static List<IReadinessCheck> Find(IEnumerable<string> ids, LayoutAdvice advice)
    {
        var checks = s_checks.Value.Append(new LogLanguage(advice)).ToDictionary(check => check.Id);
        return [.. ids.Select(id => checks[id])];
    }

    /// <error>No readiness check has this id.</error>
    private static DrException ReadinessCheckUnknown(string id, IReadOnlyList<string> ids) => DrException.Of(
        DrErrorKind.InvalidInput,
        null,
        $"Looking for the readiness check {id}",
        Ids.Contains(id) ? "the check does not apply to this layout" : "there is no check with this id",
        NodeReadiness.Titles.Any(check => check.Id.Equals(id, StringComparison.OrdinalIgnoreCase))
            ? "It belongs to Test-DrNode."
            : $"{Similar(id, ids)}. The Tab key completes an id.");

    private static string Similar(string id, IReadOnlyList<string> ids)
    {
        var groups = ids.ToLookup(one => one.Split('.')[0], StringComparer.OrdinalIgnoreCase);
        return groups[id.Split('.')[0]].ToList() is [_, ..] similar
            ? $"Similar ids are: {string.Join(", ", similar)}"
            : $"The ids are: {string.Join(", ", groups.Select(group => $"{group.Key}.*"))}";
    }

    /// <error>-Exclude leaves no readiness check to run.</error>
    private static DrException ReadinessChecksExcluded() => DrException.Of(
        DrErrorKind.InvalidInput,
        null,
        "Choosing the readiness checks",
        "-Exclude leaves no check to run",
        "Exclude fewer checks, or name more with -Id.");
}
