namespace ZabbixDR.Engine.Schedules;

/// <summary>
/// The files on this machine that the installed jobs of the module read. A rebuild brings the timers back, but the
/// module and the topology's folder may be elsewhere by then.
/// </summary>
internal static class JobFiles
{
    /// <summary>Those that are known to be missing, for each job.</summary>
    public static ILookup<DrScheduledJob, string> Missing(ModuleRun run)
    {
        // A path with a tilde leads to the home of whoever reads the topology, and that may not be the job's user.
        var home = run.User == Environment.UserName ? null : TopologyBuilder.Absolute("~/", "/");
        var named = NamedIn(run.Topology)
            .Where(file => home is null || file.Path?.StartsWith(home, StringComparison.Ordinal) is not true);
        (string? Path, DrScheduledJob[] Jobs)[] files = [(run.PowerShell, []), (run.Module, []), (run.Topology, [])];
        return files.Concat(named).Where(file => Path.IsPathRooted(file.Path) && IsAbsent(file.Path))
            .SelectMany(file => file.Jobs is [] ? Enum.GetValues<DrScheduledJob>() : file.Jobs, ValueTuple.Create)
            .ToLookup(pair => pair.Item2, pair => SafeText.Of(pair.Item1.Path!));
    }

    private static List<(string? Path, DrScheduledJob[] Jobs)> NamedIn(string file)
    {
        try
        {
            return TopologyReader.Read(file).Topology is not { } topology ? [] :
            [
                .. JobTrial.SecretsOf(topology).Where(secret => secret.Place?.Source == SecretSource.File)
                    .Select(secret => (secret.Place?.Name, secret.Jobs)),
                (topology.Nodes.All(node => node.IsLocal) ? null : topology.Access.IdentityFile, []),
                .. new[] { topology.Etcd?.CaFile, topology.Etcd?.CertFile, topology.Etcd?.KeyFile }
                    .Select(path => (path, new[] { DrScheduledJob.EtcdSnapshot, DrScheduledJob.Readiness })),
                .. new[] { topology.Patroni?.RestCaFile, topology.Patroni?.RestCertFile, topology.Patroni?.RestKeyFile }
                    .Select(path => (path, new[] { DrScheduledJob.Readiness })),
            ];
        }
        catch (DrException)
        {
            return [];
        }
    }

    // File.Exists is also false in a folder of another user that this one may not enter.
    private static bool IsAbsent(string path)
    {
        try
        {
            File.GetAttributes(File.ResolveLinkTarget(path, returnFinalTarget: true)?.FullName ?? path);
            return false;
        }
        catch (Exception error) when (error is IOException or UnauthorizedAccessException)
        {
            return error is FileNotFoundException or DirectoryNotFoundException;
        }
    }
}
