using ZabbixDR.Engine.Nodes.Files;

namespace ZabbixDR.Engine.Tests.Recovery.PointInTime;

/// <summary>seed-copy.sh on a file system without reflinks.</summary>
public sealed class SeedCopyTests
{
    [Theory]
    [InlineData("2000", "PG_VERSION base/5/10 base/5/10.1 base/5/10_fsm")]
    [InlineData("", "")]
    public void Only_files_that_the_backup_has_too_are_copied(string before, string copied)
    {
        // 11 is newer than the backup, 12 is a link, 13 is empty, 14 is unlogged, and t3_15 is temporary.
        const string Fill = "cd \"$0\"; mkdir -p copy used/base/5; echo 17 >used/PG_VERSION; cd used/base/5; "
            + "for name in 10 10.1 10_fsm 11 14 14.1 14_vm t3_15; do echo rows >$name; done; touch 13 14_init; "
            + "ln -s 10 12; touch -h -d @1000 *; touch -d @3000 11 14_init";
        using var programs = new StandInPrograms();
        programs.Add("cp", """case $* in *--reflink*) : >PG_VERSION; exit 1 ;; esac; exec /bin/cp "$@" """);
        programs.Run(["sh", "-c", Fill, programs.Folder]);
        var (used, copy) = ($"{programs.Folder}/used", $"{programs.Folder}/copy");

        var seeded = programs.Run(["sh", "-c", NodeScript.Read("seed-copy.sh"), "zabbixdr", used, copy, before]);

        var files = Directory.EnumerateFiles(copy, "*", SearchOption.AllDirectories)
            .Select(file => Path.GetRelativePath(copy, file)).Order(StringComparer.Ordinal);
        Assert.Equal((0, copied), (seeded.Code, string.Join(' ', files)));
    }
}
