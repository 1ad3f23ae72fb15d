using ZabbixDR.Engine.PgBackRest.Config;

namespace ZabbixDR.Engine.Observation.Diagnosis;

/// <summary>What "pgbackrest stop" leaves in the lock path (src/command/control/common.c).</summary>
/// <param name="Path">The file: STANZA.stop, or all.stop.</param>
/// <param name="User">The account of pgBackRest on its node.</param>
/// <param name="Start">The command that removes it. A start with a stanza leaves all.stop, and the reverse.</param>
internal sealed record StopFile(string Path, string User, IReadOnlyList<string> Start)
{
    private const string OfAll = "all.stop";

    public static async Task<IReadOnlyList<StopFile>> ReadAsync(
        DeploymentSession deployment, INode node, CancellationToken cancellation)
    {
        var client = deployment.PgBackRest;
        var (stanza, file) = (client.Stanza, deployment.Topology.PgBackRest!.ConfigFile);
        var sources = await deployment.SettingsOf(node, cancellation).MaskedPgBackRestFilesAsync()
            .ConfigureAwait(false);
        var (text, user) = (ConfigurationText.Parse(sources.Whole ?? ""), client.UserOn(node.Definition));
        var files = new List<StopFile>();

        // Each command looks in its own lock path, and so does start.
        foreach (var folder in new[] { LockPath(stanza, "archive-push"), LockPath(stanza, "backup") }.Distinct())
        {
            var names = await NodeFiles.NamesAsync(node, folder, cancellation, user).ConfigureAwait(false);
            files.AddRange(names.Intersect([OfAll, $"{stanza}.stop"])
                .Select(name => new StopFile(SafeText.Of($"{folder}/{name}"), user, Start(folder, name == OfAll))));
        }

        return files;

        string LockPath(string scope, string command) =>
            text.InEffect(scope, command, "lock-path") ?? "/tmp/pgbackrest";

        string[] Start(string folder, bool isOfAll)
        {
            var usual = LockPath(isOfAll ? ConfigurationText.Global : stanza, "start");
            string?[] options =
            [
                file is null or PgBackRestSources.DefaultFile ? null : $"--config={file}",
                isOfAll ? null : $"--stanza={stanza}",
                folder == usual ? null : $"--lock-path={folder}",
            ];
            return ["pgbackrest", .. options.OfType<string>(), "start"];
        }
    }

    /// <summary>The command line that removes all of them.</summary>
    public static string StartOf(IEnumerable<StopFile> files) =>
        string.Join("; ", files.Select(file => ShellQuoting.Quote(file.Start)));

    public override string ToString() =>
        $"the stop file {Path} blocks archiving and backups until you run pgbackrest start";
}
