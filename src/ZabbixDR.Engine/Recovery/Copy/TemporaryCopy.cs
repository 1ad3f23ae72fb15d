using ZabbixDR.Engine.Recovery.Copy.Drill;
using ZabbixDR.Engine.Recovery.Targets;

namespace ZabbixDR.Engine.Recovery.Copy;

/// <summary>
/// A copy of the database beside the service, for as long as some work reads from it. It lacks the large tables that
/// are not read, and moves forward from one commit to the next. It proves nothing about the backup, so it leaves no
/// record of a drill, and it is always removed.
/// </summary>
/// <param name="Primary">The node of the primary, whose catalog tells the tables' files.</param>
/// <param name="Request">Where and how the copy is made.</param>
/// <param name="Windows">The backups and their WAL.</param>
/// <param name="Reader">What is read.</param>
/// <param name="Stops">The points at which it is read: timeline by timeline, in the order of the WAL.</param>
internal sealed record TemporaryCopy(
    DeploymentSession Deployment, INode Primary, CopyRequest Request, RecoveryWindows Windows, CopyReader Reader,
    IReadOnlyList<CopyStop> Stops)
{
    // To replay more than this takes longer than to begin again with a later backup set.
    private const long LongestDetour = 4L << 30;
    private const int MostFailedStandbys = 3;

    /// <summary>Plans the first restore, and verifies that a node has the disk space. Changes nothing.</summary>
    /// <exception cref="DrException">Those of <see cref="CopyPlace.FindAsync"/>.</exception>
    public Task<CopyPlan> PlanAsync(CancellationToken cancellation) =>
        PlanAsync(Stops, isStandby: Stops[0].SuitsStandby, Request.IsFull, cancellation);

    /// <summary>The parts of a question that say where the copy is made, and how large it is.</summary>
    public static QuestionPart[] Describe(CopyPlan plan)
    {
        var whole = ByteSize.ToText(plan.Path.Set.DatabaseSize);
        var files = plan.LeftOut switch
        {
            { WhyNone: { } why } => $"all {whole}, because {why}",
            { Files: [] } => $"all {whole}",
            _ => $"{ByteSize.ToText(plan.Size.Restored)} of {whole}",
        };
        return
        [
            new("From", $"{plan.Path.Set.Label}, restored on {plan.Unit.Place.Node.Name} as a temporary instance"),
            new("Size", $"{files}, and about {ByteSize.ToText(plan.Size.Wal)} of WAL"),
        ];
    }

    /// <summary>Makes the copy, lets other work read from it, and removes it, however that ends.</summary>
    /// <param name="plan">The first restore.</param>
    /// <param name="work">Gets each stop once. It runs several times only if several restores are needed.</param>
    /// <param name="operation">Receives the reason for each further restore.</param>
    /// <param name="cancellation">Ends all of it.</param>
    /// <exception cref="DrException"><c>RestoreDrillFailed</c>, and those of planning and of the work.</exception>
    public async Task UseAsync(
        CopyPlan plan, Func<RecoveredCopy, Task> work, Operation operation, CancellationToken cancellation)
    {
        operation.Warn(Windows.Failures.Select(failure => failure.Message));
        operation.Warn(plan.Unit.Place.PassedOver.Select(reason => $"The copy is not made on {reason}"));
        if (plan.LeftOut.WhyNone is { } why)
        {
            operation.Warn($"All tables are restored, because {why}.");
        }

        var (pending, isFull, failedStandbys) = (Stops.ToList(), Request.IsFull, 0);
        while (true)
        {
            var run = new RunCopy(Deployment, Request, plan, operation);
            var (read, failure) = await ReadAsync(run, plan, work, cancellation).ConfigureAwait(false);
            pending.RemoveRange(0, read);
            if (pending.Count == 0)
            {
                return;
            }

            var isStandby = pending[0].SuitsStandby && failedStandbys < MostFailedStandbys;
            if (failure is not null && plan.LeftOut.MayExplain(failure))
            {
                (isFull, isStandby) = (true, plan.IsStandby);
                operation.Warn($"The copy needs a table that was left out, so all tables are restored: {failure}");
            }
            else if (failure is not null)
            {
                (failedStandbys, isStandby) = (failedStandbys + 1, false);
                operation.Warn(
                    $"Another copy is made for {pending[0].Target}. Using the copy as a standby failed: {failure}");
            }

            plan = await PlanAsync(pending, isStandby, isFull, cancellation).ConfigureAwait(false);
        }
    }

    private async Task<CopyPlan> PlanAsync(
        IReadOnlyList<CopyStop> pending, bool isStandby, bool isFull, CancellationToken cancellation)
    {
        List<CopyStop> stops =
            [.. pending.TakeWhile((stop, index) => index == 0 || (isStandby && Continues(pending[index - 1], stop)))];
        var path = stops[0].Path;
        var leftOut = isFull
            ? new LeftOutFiles([])
            : await LeftOutFiles.FindAsync(Deployment, Primary, path.Set, Reader.Tables, cancellation)
                .ConfigureAwait(false);
        var size = CopySize.Of(path.Set.DatabaseSize - leftOut.Bytes, Windows, path, stops[^1]);
        var place = await CopyPlace.FindAsync(Deployment, Request, path.Set, size.Needed, cancellation)
            .ConfigureAwait(false);
        return new CopyPlan(new CopyUnit(RunIdentity.NewId(Clock.Now), place), stops, isStandby, leftOut, size);
    }

    private async Task<(int Read, string? Failure)> ReadAsync(
        RunCopy run, CopyPlan plan, Func<RecoveredCopy, Task> work, CancellationToken cancellation)
    {
        try
        {
            var result = await run.RunAsync(Reader, work, cancellation).ConfigureAwait(false);
            return result.Failure is { } failure && !plan.IsStandby && !plan.LeftOut.MayExplain(failure)
                ? throw run.Failed(failure)
                : result;
        }
        catch (DrException failure) when (failure.Id == nameof(RunDrill.RestoreDrillFailed))
        {
            throw await RepositoryDamage
                .ExplainCopyAsync(Deployment, plan.Path, plan.Stops[0].Target, failure, cancellation)
                .ConfigureAwait(false);
        }
    }

    private bool Continues(CopyStop previous, CopyStop next) => next.SuitsStandby
        && ReferenceEquals(CopySize.SpanOf(Windows, previous.Path), CopySize.SpanOf(Windows, next.Path))
        && PgLsn.Parse(next.Path.Set.LsnStart!) - previous.Path.At < LongestDetour;
}
