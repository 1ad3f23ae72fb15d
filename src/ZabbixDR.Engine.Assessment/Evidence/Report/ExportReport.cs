using System.Text;
using ZabbixDR.Engine.Checks;
using ZabbixDR.Engine.Files;

namespace ZabbixDR.Engine.Evidence.Report;

/// <summary>Writes the report on a deployment's readiness.</summary>
public static class ExportReport
{
    /// <summary>Reads the deployment, and writes the file.</summary>
    /// <param name="path">The absolute path of the file. Its directory is created if it does not exist.</param>
    /// <param name="replace">Whether to replace an existing file.</param>
    /// <param name="checks">The results of the readiness checks; null to run them.</param>
    /// <param name="checkedAt">When those checks ran; null if that is not known.</param>
    /// <exception cref="DrException"><c>ReportPathTaken</c>, and those of the file system.</exception>
    public static async Task<FileInfo> RunAsync(
        DeploymentSession deployment,
        string path,
        bool replace,
        IReadOnlyList<DrCheck>? checks,
        DateTimeOffset? checkedAt,
        CancellationToken cancellation)
    {
        ArgumentNullException.ThrowIfNull(deployment);
        RequireFree(path, replace);
        var facts = await ReadAsync(deployment, checks, cancellation).ConfigureAwait(false);
        try
        {
            var file = new FileInfo(path);
            file.Directory?.Create();
            WholeFile.Write(path, Encoding.UTF8.GetBytes(ReportPage.Of(facts with { CheckedAt = checkedAt })), replace);
            return file;
        }
        catch (Exception error) when (FileErrors.Knows(error))
        {
            throw FileErrors.From("Writing the report", path, error);
        }
    }

    /// <summary>Refuses a path at which no report may be written.</summary>
    /// <param name="path">The absolute path of the file.</param>
    /// <param name="replace">Whether to replace an existing file.</param>
    /// <exception cref="DrException"><c>ReportPathTaken</c>.</exception>
    public static void RequireFree(string path, bool replace)
    {
        if (Directory.Exists(path) || Path.EndsInDirectorySeparator(path))
        {
            throw ReportPathTaken(path, "it is a directory", "Name a file, such as report.html.");
        }

        if (!replace && File.Exists(path))
        {
            throw ReportPathTaken(path, "the file exists", "Name another file, or replace it with -Force.");
        }
    }

    private static async Task<ReportFacts> ReadAsync(
        DeploymentSession deployment, IReadOnlyList<DrCheck>? checks, CancellationToken cancellation)
    {
        var parts = StateParts.All | CheckScope.PartsOf(deployment.Topology, ReadinessChecks.Ids);
        var scope = new CheckScope(deployment, CheckThresholds.Of(deployment.Topology), parts, cancellation);
        await using (scope.ConfigureAwait(false))
        {
            // Not beside the other reads: they would slow the checks, which have a time limit.
            checks ??= await CheckRun.ReadinessAsync(scope, cancellation).ConfigureAwait(false);
            return await scope.Start(() => ReportFacts.ReadAsync(scope.Context, checks, cancellation))
                .ConfigureAwait(false);
        }
    }

    /// <error>The path of the report is a directory, or the file exists and -Force is missing.</error>
    private static DrException ReportPathTaken(string path, string finding, string remedy) =>
        DrException.Of(DrErrorKind.Precondition, null, $"Writing the report to {path}", finding, remedy);
}
