namespace ZabbixDR.Tests.Architecture;

/// <summary>
/// The floors of the engine: code may use what lies below it, and nothing on its own floor but itself.
/// </summary>
internal static class Layers
{
    // A new folder of the engine gets its place here first; one that is missing fails the test.
    private static readonly string[][] FromTheGround =
    [
        ["Yaml"],
        ["Files", "Topology"],
        ["Nodes"],
        ["Store"],
        ["Etcd", "Patroni", "Postgres", "PgBackRest", "Configuration"],
        ["Zabbix"],
        ["Deployment"],
        ["Runs"],
        ["Observation"],
        ["Cluster"],
        ["Snapshots"],
        ["Backups"],
        ["Recovery", "Schedules"],
        ["Setup"],

        // These are in the project ZabbixDR.Engine.Assessment.
        ["Checks"],
        ["Status", "Monitoring", "Initialization"],
        ["Evidence"],
    ];

    // The folders of Recovery that all recoveries may use. Each other one is a recovery.
    private static readonly string[] SharedByRecoveries = ["Steps", "Targets", "Copy", "Acceptance"];

    /// <summary>The mentions that go up or sideways.</summary>
    /// <param name="code">The code.</param>
    /// <param name="root">The engine's namespace, whose own types (errors, progress) lie beneath all floors.</param>
    public static IEnumerable<string> Violations(CompiledCode code, string root) =>
        from reference in code.References
        let user = Folder(reference.FromNamespace, root)
        let used = Folder(reference.ToNamespace, root)
        where user is not null && used is not null && user != used && Floor(used) >= Floor(user)
        select $"{reference}: {Show(user)} may not use {Show(used)}";

    /// <summary>The namespaces that have no floor.</summary>
    public static IEnumerable<string> Homeless(CompiledCode code, string root) =>
        code.References.Select(reference => Folder(reference.FromNamespace, root))
            .OfType<string>().Distinct().Where(folder => Floor(folder) == int.MaxValue);

    /// <summary>The mentions of a recovery's folder by another recovery, or by the code that they share.</summary>
    public static IEnumerable<string> AmongRecoveries(CompiledCode code, string root) =>
        from reference in code.References
        let breach = AmongRecoveries(reference.FromNamespace, reference.ToNamespace, root)
        where breach is not null
        select $"{reference}: {breach}";

    /// <summary>The same in the usings of a source file. A constant leaves no trace in compiled code.</summary>
    public static IEnumerable<string> AmongRecoveries(IReadOnlyList<string> source, string root)
    {
        return from user in Named("namespace ")
               from used in Named("using ")
               let breach = AmongRecoveries(user, used, root)
               where breach is not null
               select breach;

        IEnumerable<string> Named(string keyword) =>
            source.Where(line => line.StartsWith(keyword, StringComparison.Ordinal))
                .Select(line => line.Split(' ')[^1].TrimEnd(';'));
    }

    private static string? AmongRecoveries(string userSpace, string usedSpace, string root)
    {
        var (user, used) = (Folder(userSpace, $"{root}.Recovery"), Folder(usedSpace, $"{root}.Recovery"));
        return user is null || used is null or "" || user == used || SharedByRecoveries.Contains(used)
            ? null
            : $"{$"Recovery/{user}".TrimEnd('/')} may not use Recovery/{used}";
    }

    // "" for the root itself; null for what is not of the engine.
    private static string? Folder(string space, string root) =>
        space == root
            ? ""
            : space.StartsWith(root + ".", StringComparison.Ordinal) ? space[(root.Length + 1)..].Split('.')[0] : null;

    private static int Floor(string folder)
    {
        var floor = folder.Length == 0 ? -1 : Array.FindIndex(FromTheGround, folders => folders.Contains(folder));
        return folder.Length > 0 && floor < 0 ? int.MaxValue : floor;
    }

    private static string Show(string folder) => folder.Length == 0 ? "the engine's root" : folder;
}
