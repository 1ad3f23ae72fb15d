using ZabbixDR.Engine.Recovery.Copy;

namespace ZabbixDR.Engine.Tests.Recovery.Copy;

public sealed class LeftOutFilesTests
{
    // From "pgbackrest repo-get backup/STANZA/SET/backup.manifest" of 2.55, without the checksums. The lines of the
    // further segments are written after that pattern.
    private static readonly string[] s_manifest =
        """
        backup-timestamp-copy-start=1798774422
        pg_tblspc/21663={"path":"/srv/cold","tablespace-id":"21663","tablespace-name":"cold","type":"link"}
        pg_data/base/16386/16635={"bi":1,"bim":40,"bni":5,"repo-size":512,"size":16384,"timestamp":1798774411}
        pg_data/base/16386/17177={"bi":1,"bim":344,"bni":4,"repo-size":45632,"size":425984,"timestamp":1798741449}
        pg_data/base/16386/17177.1={"size":1073741824,"timestamp":1798741449}
        pg_data/base/16386/17177.2={"size":1073741824,"timestamp":1798774422}
        pg_data/base/16386/18303={"bi":1,"bim":200,"bni":3,"repo-size":41456,"size":237568,"timestamp":1798741449}
        pg_tblspc/21663/PG_17_202406281/16386/21667={"bi":1,"repo-size":3520,"size":4276224,"timestamp":1798774420}
        pg_tblspc/21663/PG_17_202406281/16386/21667_fsm={"bi":1,"repo-size":176,"size":24576,"timestamp":1798774411}
        """.Split('\n');

    private static readonly HashSet<string> s_unread =
        ["base/16386/16635", "base/16386/17177", "pg_tblspc/21663/PG_17_202406281/16386/21667"];

    [Fact]
    public void Only_large_files_of_unread_tables_are_left_out_and_only_if_pgBackRest_trusts_their_time() =>
        Assert.Equal(
            """
            425984 1798741449 data/base/16386/17177
            1073741824 1798741449 data/base/16386/17177.1
            4276224 1798774420 tablespaces/cold/PG_17_202406281/16386/21667

            """,
            LeftOutFiles.Choose(s_manifest, s_unread).Lines);

    [Fact]
    public void A_tablespace_whose_name_is_no_plain_word_is_restored()
    {
        var manifest = s_manifest.Select(line => line.Replace("\"cold\"", "\"../a b\"", StringComparison.Ordinal));

        Assert.Equal(2, LeftOutFiles.Choose([.. manifest], s_unread).Files.Count);
    }

    [Fact]
    public void An_unknown_manifest_leaves_nothing_out_and_says_why()
    {
        var leftOut = LeftOutFiles.Choose(s_manifest[1..], s_unread);

        Assert.Empty(leftOut.Files);
        Assert.Contains("unknown format", leftOut.WhyNone, StringComparison.Ordinal);
    }
}
