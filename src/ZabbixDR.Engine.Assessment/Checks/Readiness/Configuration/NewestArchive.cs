namespace ZabbixDR.Engine.Checks.Readiness.Configuration;

/// <summary>The newest configuration archive of this machine.</summary>
/// <param name="Directory">The directory of the archives.</param>
/// <param name="Name">The name of the file; null if there is none.</param>
/// <param name="CreatedAt">When it was made; null if there is none.</param>
/// <param name="Lacks">Why it is not complete; null if it is.</param>
internal sealed record NewestArchive(string Directory, string? Name, DateTimeOffset? CreatedAt, string? Lacks)
{
    /// <summary>Finds it.</summary>
    public static async Task<NewestArchive> ReadAsync(DeploymentSession deployment, CancellationToken cancellation)
    {
        var directory = deployment.Configuration.Directory();
        var newest = await deployment.Configuration.FindNewestAsync(directory, cancellation).ConfigureAwait(false);
        var lacks = newest is null or { Status: DrConfigurationBackupStatus.Complete }
            ? null
            : newest.Reason ?? "it is not complete";
        return new NewestArchive(directory, Path.GetFileName(newest?.Path), newest?.CreatedAt, lacks);
    }
}
