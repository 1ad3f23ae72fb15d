using System.Runtime.CompilerServices;
using ZabbixDR.Engine.Checks.Management;

namespace ZabbixDR.Engine.Checks;

public static class CheckRun
{
    /// <summary>Runs all readiness checks with the thresholds of the topology.</summary>
    public static IAsyncEnumerable<DrCheck> ReadinessAsync(
        DeploymentSession deployment, CancellationToken cancellation) =>
        ReadinessAsync(deployment, ReadinessChecks.Ids, CheckThresholds.Of(deployment.Topology), cancellation);

    /// <summary>
    /// Runs readiness checks in parallel. The results have the order of <see cref="ReadinessChecks.Of"/>. A check that
    /// could not be done is an Error: it is never left out. Accepted findings are marked, and so are the warnings that
    /// count as failures.
    /// </summary>
    /// <param name="ids">The ids of the checks.</param>
    /// <param name="thresholds">The limits.</param>
    /// <param name="cancellation">Ends all checks.</param>
    public static async IAsyncEnumerable<DrCheck> ReadinessAsync(
        DeploymentSession deployment,
        IReadOnlyCollection<string> ids,
        CheckThresholds thresholds,
        [EnumeratorCancellation] CancellationToken cancellation)
    {
        await foreach (var result in ResultsAsync(deployment, ids, thresholds, cancellation).ConfigureAwait(false))
        {
            yield return Marked(result, deployment.Topology, thresholds);
        }
    }

    /// <summary>Runs all readiness checks on a reading that the caller goes on to use.</summary>
    internal static async Task<IReadOnlyList<DrCheck>> ReadinessAsync(CheckScope scope, CancellationToken cancellation)
    {
        var results = new List<DrCheck>();
        await foreach (var result in ResultsAsync(scope, ReadinessChecks.Ids, cancellation).ConfigureAwait(false))
        {
            results.Add(Marked(result, scope.Context.Deployment.Topology, scope.Context.Thresholds));
        }

        return results;
    }

    /// <summary>Runs readiness checks, without the acceptances of the topology.</summary>
    internal static async IAsyncEnumerable<DrCheck> ResultsAsync(
        DeploymentSession deployment,
        IReadOnlyCollection<string> ids,
        CheckThresholds thresholds,
        [EnumeratorCancellation] CancellationToken cancellation)
    {
        var parts = CheckScope.PartsOf(deployment.Topology, ids);
        var scope = new CheckScope(deployment, thresholds, parts, cancellation);
        await using (scope.ConfigureAwait(false))
        {
            await foreach (var result in ResultsAsync(scope, ids, cancellation).ConfigureAwait(false))
            {
                yield return result;
            }
        }
    }

    internal static async IAsyncEnumerable<DrCheck> ResultsAsync(
        CheckScope scope, IReadOnlyCollection<string> ids, [EnumeratorCancellation] CancellationToken cancellation)
    {
        using var stop = CancellationTokenSource.CreateLinkedTokenSource(cancellation);
        var (context, topology) = (scope.Context, scope.Context.Deployment.Topology);
        var checks = ReadinessChecks.With(topology, ids).Select(check => RecordedCheck.For(check, topology));
        var running = scope.Start(() => checks.Select(check => RunAsync(check, context, stop.Token)).ToList());
        try
        {
            foreach (var check in running)
            {
                var results = await check.ConfigureAwait(false);
                foreach (var result in results)
                {
                    yield return result with { ResultCount = results.Count };
                }
            }
        }
        finally
        {
            await stop.CancelAsync().ConfigureAwait(false);
            await ((Task)Task.WhenAll(running)).ConfigureAwait(ConfigureAwaitOptions.SuppressThrowing);
        }
    }

    private static DrCheck Marked(DrCheck result, DrTopology topology, CheckThresholds thresholds)
    {
        var check = Acceptances.Apply(result, topology.Readiness, Clock.Now);
        return check is { Status: CheckStatus.Warn, IsAccepted: false } && thresholds.FailOnWarning.Contains(check.Id)
            ? check with { CountsAsFail = true, Finding = $"{check.Finding} (failOnWarning makes this a failure)" }
            : check;
    }

    /// <summary>Runs one check within the time limit of the run, and adds its id, title and duration.</summary>
    internal static async Task<IReadOnlyList<DrCheck>> RunAsync(
        ICheck check, CheckContext context, CancellationToken cancellation)
    {
        var clock = ElapsedTimer.StartNew();
        var results = await TryAsync(check, context, cancellation).ConfigureAwait(false);
        return [.. results.Select(result => Complete(result, check, clock.Elapsed))];
    }

    /// <summary>Adds id, title and duration to a result. A diagnosis gives its results ids of their own.</summary>
    internal static DrCheck Complete(DrCheck result, ICheck check, TimeSpan duration) => result with
    {
        Id = result.Id.Length > 0 ? result.Id : check.Id,
        Title = check.Title,
        Duration = duration,
    };

    private static async Task<IReadOnlyList<DrCheck>> TryAsync(
        ICheck check, CheckContext context, CancellationToken cancellation)
    {
        if (check is not RecordedCheck && MissingParts.FindingOf(check.Id, context.Deployment.Topology) is { } missing)
        {
            return [missing];
        }

        if (check.NotApplicable(context.Deployment.Topology) is { } reason)
        {
            return [Verdict.Skipped(null, reason)];
        }

        // Only its listing tells that an archive is long.
        using var limit = Clock.Limit(Timeout.InfiniteTimeSpan, cancellation);
        using var usual = Clock.Limit(context.Thresholds.TimeLimit, cancellation);
        using var extension = usual.Token.Register(
            () => limit.CancelAfter(context.Thresholds.TimeLimit * (context.Deployment.ListingFactor - 1)));
        try
        {
            var results = await check.RunAsync(context, limit.Token).ConfigureAwait(false);
            return results.Count == 0 && check is IReadinessCheck
                ? [Verdict.Unknown(null, "the check found nothing to examine", "See Test-DrTopology.")]
                : results;
        }
        catch (DrException failure)
        {
            return [Verdict.Unknown(failure)];
        }
        catch (Exception odd) when (NodeErrors.IsUnexpected(odd))
        {
            return [Verdict.Unknown(NodeErrors.Unexpected(null, odd))];
        }
        catch (OperationCanceledException) when (!cancellation.IsCancellationRequested)
        {
            var time = Ages.Text(context.Thresholds.TimeLimit * context.Deployment.ListingFactor);
            const string Remedy = "Get-DrNode shows which nodes answer. -Timeout gives the check more time.";
            return [Verdict.Unknown(null, $"no answer within {time}", Remedy)];
        }
    }
}
