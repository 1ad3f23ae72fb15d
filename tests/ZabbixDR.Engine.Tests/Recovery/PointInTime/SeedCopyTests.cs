using ZabbixDR.Engine.Nodes.Files;

namespace ZabbixDR.Engine.Tests.Recovery.PointInTime;

/// <summary>seed-copy.sh on a file system without reflinks.</summary>
public sealed class SeedCopyTests
{
    [Theory]
    [InlineData("2000", "PG_VERSION base/5/old")]
    [InlineData("", "")]
    public void Only_files_that_are_older_than_the_backup_are_copied(string before, string copied)
    {
        const string Fill = "cd \"$0\"; mkdir -p copy used/base/5; echo 17 >used/PG_VERSION; cd used/base/5; "
            + "touch -d @1000 old; touch -d @3000 new; ln -s old link; touch -h -d @1000 link";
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
