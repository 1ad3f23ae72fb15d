using ZabbixDR.Engine.Backups;
using ZabbixDR.Engine.Deployment;

namespace ZabbixDR.Engine.Recovery.Targets;

/// <summary>Reads the repositories, and finds the backup set and the timeline that lead to a target.</summary>
internal static class FindRecoveryPath
{
    /// <summary>Finds the path to a target, and what the recovery loses.</summary>
    /// <exception cref="DrException">
    /// <c>RecoveryTargetUnreachable</c>, <c>RecoveryPathAmbiguous</c>, and those of the repositories.
    /// </exception>
    public static async Task<(RecoveryPath Path, RecoveryLoss Loss)> RunAsync(
        DeploymentSession deployment, RecoverySearch search, bool isArchiving, CancellationToken cancellation)
    {
        var read = await ReadRecoveryWindows
            .RunAsync(deployment, search.Repository, search.Set, ReadRepositories.DefaultTimeLimit, cancellation)
            .ConfigureAwait(false);
        var path = await RecoveryJudge.RequireAsync(deployment, search, read, isArchiving, cancellation)
            .ConfigureAwait(false);
        var loss = await RecoveryJudge.LossAsync(deployment, search, read, path, cancellation).ConfigureAwait(false);
        var unread = read.Failures.Select(failure => failure.Finding).ToList();
        var more = $"A repository that could not be read may have more: {string.Join("; ", unread)}";
        return search.Target.Kind == RecoveryTargetKind.Latest && unread.Count > 0
            ? (path, loss with { Text = $"{loss.Text}. {more}" })
            : (path, loss);
    }
}
