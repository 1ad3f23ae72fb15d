using System.Runtime.CompilerServices;
using System.Text.RegularExpressions;

namespace ZabbixDR.Engine.Tests.Nodes.Files;

/// <summary>
/// Root changes files on nodes by the functions of as-owner.sh alone: a planted link would lead it anywhere else.
/// </summary>
public sealed partial class RootScriptsTests
{
    private static readonly string[] s_patterns = ["*.cs", "*.sh"];

    // The files whose scripts change files by themselves, and why root follows no link of another account there.
    private static readonly Dictionary<string, string> s_safe = new(StringComparer.Ordinal)
    {
        ["as-owner.sh"] = "these are the functions",
        ["atomic-file.sh"] = "run by the folder's owner",
        ["MakeSeed.cs"] = "/run is root's",
        ["apply-settings.sh"] = "/run is root's",
        ["make-seed.sh"] = "run by the data directory's owner",
        ["receive-files.sh"] = "run by the folder's owner",
        ["put-files.sh"] = "run by the folder's owner, or by root, which then only renames and links plain names",
        ["copy-timeline.sh"] = "run by the database's user",
        ["segment-size.sh"] = "run by pgBackRest's user",
        ["standalone-server.sh"] = "run by the database's user",
        ["carry-history.sh"] = "run by the database's user",
        ["CarryHistory.cs"] = "run by the database's user",
        ["check-data.sh"] = "run by the database's user",
        ["find-last-commit.sh"] = "run by the database's user",
        ["seed-copy.sh"] = "run by the database's user",
        ["temporary-copy.sh"] = "run by the database's user",
        ["deliver-messages.sh"] = "run by the database's user",
        ["save-wal.sh"] = "run by the database's user",
        ["add-wal.sh"] = "run by the database's user",
        ["carry-settings.sh"] = "run by the database's user",
        ["EmptyDataVolume.cs"] = "run by the database's user",
        ["SurvivingData.cs"] = "only advised: the user decides whether to run it",
        ["MoveSettingsAside.cs"] = "run by the database's user",
        ["StartConfBlock.cs"] = "run by the folder's owner",
        ["link-wal.sh"] = "run by the database's user",
        ["unlink-wal.sh"] = "run by the database's user",
        ["drop-wal-link.sh"] = "run by the database's user",
        ["copy-old-wal.sh"] = "run by the database's user",
        ["repository-files.sh"] = "run by pgBackRest's user",
        ["known-host.sh"] = "run by pgBackRest's user",
        ["fetch-wal.sh"] = "run by PostgreSQL",
        ["wal-gate.sh"] = "run by PostgreSQL",
        ["RestoreCommand.cs"] = "run by PostgreSQL",
        ["ArchiveCommand.cs"] = "run by PostgreSQL",
        ["wal-dump.sh"] = "run by the database's user",
        ["MountRepository.cs"] = "run by pgBackRest's user",
        ["unit-start.sh"] = "/var/lib/zabbixdr is root's",
        ["isolate-zabbix.sh"] = "/var/lib/zabbixdr and /run are root's",
        ["start-zabbix.sh"] = "/var/lib/zabbixdr is root's",
        ["UnitForget.cs"] = "/var/lib/zabbixdr is root's",
        ["SharedNode.cs"] = "/var/lib/zabbixdr is root's",
        ["KeptRecord.cs"] = "/var/lib/zabbixdr is root's",
        ["LockAdvice.cs"] = "/var/lib/zabbixdr is root's",
        ["scheduled-jobs.sh"] = "/var/lib/zabbixdr is root's",
        ["common-jobs.sh"] = "/var/lib/zabbixdr is root's",
        ["append-journal.sh"] = "/var/lib/zabbixdr is root's",
        ["take-lock.sh"] = "/var/lib/zabbixdr is root's",
        ["collect-replaced.sh"] = "/var/lib/zabbixdr is root's",
        ["ServiceBlock.cs"] = "/etc/systemd/system is root's",
        ["force-new-cluster.sh"] = "/run/systemd/system is root's",
        ["JoinMember.cs"] = "/run/systemd/system and /run are root's",
    };

    [Fact]
    public void No_script_of_roots_changes_files_but_as_their_owner()
    {
        var sources = s_patterns
            .SelectMany(pattern => Directory.GetFiles(Engine(), pattern, SearchOption.AllDirectories))
            .Where(file => !file.Contains("/obj/", StringComparison.Ordinal))
            .ToList();
        var found =
            from file in sources
            where !s_safe.ContainsKey(Path.GetFileName(file))
            from line in Changes(File.ReadAllText(file))
            select $"{Path.GetFileName(file)}: {line}";

        Assert.True(sources.Count > 300);
        Assert.Empty(found);
    }

    [Fact]
    public void A_file_that_is_excepted_still_needs_it() =>
        Assert.All(
            s_safe.Keys,
            name => Assert.NotEmpty(
                Changes(File.ReadAllText(Directory.GetFiles(Engine(), name, SearchOption.AllDirectories).Single()))));

    [Theory]
    [InlineData("        rm -rf -- \"$old\"")]
    [InlineData("        if [ -e \"$data\" ]; then mv -nT -- \"$data\" \"$aside\"; fi")]
    [InlineData("        [ -d \"$data\" ] || { install -d -m 0700 -- \"$data\"; }")]
    [InlineData("        if as \"$2\" >\"$scratch/said\" 2>&1; then code=0; fi")]
    [InlineData("        : >\"$mark\"")]
    [InlineData("        printf '%s' \"$text\" >>$folder/log")]
    [InlineData("        part=$(mktemp \"$folder/XXXXXX\")")]
    [InlineData(
        "        await node.RunAsync(new ChangingCommand(\"cp\", \"-p\", path, "
            + "kept) { User = \"root\" }, cancellation);")]
    [InlineData("        AsRoot(\"chown\", user, path)")]
    public void A_change_by_other_means_is_found(string line) => Assert.Single(Changes($"{line}\n"));

    [Theory]
    [InlineData("        as_owner \"$data\" cp -a -- \"$from\" \"$to\"")]
    [InlineData("        if [ -e \"$member\" ]; then rename \"$member\" \"$aside\"; fi")]
    [InlineData("        as_owner \"$folder\" sh -c 'cat >\"$1/log\"' sh \"$folder\"")]
    [InlineData("        as \"$stop\" >/dev/null 2>&1")]
    [InlineData("        Commands = [$\"mv {data} {aside}\"],")]
    [InlineData("        // rm -rf would follow it")]
    public void What_changes_nothing_of_others_is_not(string line) => Assert.Empty(Changes($"{line}\n"));

    private static IEnumerable<string> Changes(string source) =>
        source.Split('\n').Where(line => !IsComment().IsMatch(line)
            && (IsProgram().IsMatch(line) || (IsShell(line) && !line.Contains("as_owner", StringComparison.Ordinal))));

    private static bool IsShell(string line) => InScript().IsMatch(line) || Redirect().IsMatch(line);

    private static string Engine([CallerFilePath] string here = "") =>
        Path.GetFullPath(Path.Combine(Path.GetDirectoryName(here)!, "../../../../src"));

    [GeneratedRegex(@"^\s*(//|#)")]
    private static partial Regex IsComment();

    // A program that changes files where a shell expects a command, with one of the shell's own arguments after it.
    [GeneratedRegex(
        """(^\s*|[;&|{(]\s*|\b(then|do|else|exec) )(cp|mv|rm|rmdir|ln|mkdir|mktemp|install|touch|truncate|tee|dd|chown|chmod|chgrp|setfacl|rsync) .*\$""")]
    private static partial Regex InScript();

    // The note of a drill is in its unit's folder, which is root's.
    [GeneratedRegex("""(?<![=<\\$])>>?\s*\\?"?\$(?!said")""")]
    private static partial Regex Redirect();

    [GeneratedRegex(
        """(ChangingCommand|AsRoot)\(\s*"(cp|mv|rm|rmdir|ln|mkdir|install|touch|truncate|tee|dd|chown|chmod|chgrp|setfacl|rsync)"|\["(cp|mv|rm|chown|chmod)",""")]
    private static partial Regex IsProgram();
}
