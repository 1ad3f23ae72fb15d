using System.Runtime.CompilerServices;

namespace ZabbixDR.Engine.Checks.Diagnosis;

/// <summary>
/// Finds the cause when backups do not work. The subjects have the order in which one fault leads to the next, so that
/// a result can name its cause. Changes nothing.
/// </summary>
public static class DiagnosisRun
{
    /// <summary>
    /// 3 minutes for one subject on all nodes. A store or server that does not answer takes 10 to 60 s. Only the
    /// listing of the archive grows with the data.
    /// </summary>
    public static readonly TimeSpan DefaultTimeLimit = TimeSpan.FromMinutes(3);

    private static readonly (DrSubject Subject, ICheck Check)[] s_all =
    [
        (DrSubject.Storage, new StorageDiagnosis()),
        (DrSubject.S3, new S3Diagnosis()),
        (DrSubject.Stanza, new StanzaDiagnosis()),
        (DrSubject.Archiving, new ArchivingDiagnosis()),
    ];

    /// <summary>Checks the subjects, one after the other.</summary>
    /// <param name="subjects">The subjects to return. Earlier subjects are checked too: they may be the cause.</param>
    /// <param name="timeLimit">The longest time for one subject.</param>
    /// <param name="progress">Receives the current subject.</param>
    public static async IAsyncEnumerable<DrCheck> RunAsync(
        DeploymentSession deployment,
        IReadOnlyCollection<DrSubject> subjects,
        TimeSpan timeLimit,
        IProgress<OperationProgress>? progress,
        [EnumeratorCancellation] CancellationToken cancellation)
    {
        using var stop = CancellationTokenSource.CreateLinkedTokenSource(cancellation);
        var context = new CheckContext(deployment, new CheckThresholds { TimeLimit = timeLimit }, stop.Token)
        {
            Parts = StateParts.PatroniCluster | StateParts.Etcd | StateParts.Nodes,
            StateTimeLimit = deployment.Limits().Usual,
        };
        try
        {
            foreach (var (subject, check) in s_all.Where(one => one.Subject <= subjects.Max()))
            {
                progress?.Report(new OperationProgress($"Checking {subject}"));
                var results = await CheckRun.RunAsync(check, context, cancellation).ConfigureAwait(false);
                context.Add(results);
                foreach (var result in subjects.Contains(subject) ? results : [])
                {
                    yield return result;
                }
            }
        }
        finally
        {
            await stop.CancelAsync().ConfigureAwait(false);
        }
    }
}
