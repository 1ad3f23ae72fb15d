using ZabbixDR.Engine.PgBackRest.Repository;
using ZabbixDR.Engine.PgBackRest.Wal;

namespace ZabbixDR.Engine.Tests.PgBackRest.Wal;

public sealed class WalArchiveTests
{
    private const long Size = WalSegment.DefaultSize;

    [Fact]
    public void Complete_segments_and_histories_are_distinguished_from_partial_ones_and_backup_files()
    {
        var archive = Assert.Single(
            WalArchive.Of(RepositoryListing.Files(Recording.Text("2.55.1", "repo-ls-archive.json")), Size));

        Assert.Equal(("17-1", 1, WalSegment.DefaultSize), (archive.Id, archive.DatabaseId, archive.SegmentSize));
        Assert.Equal([2, 3], archive.Histories.Order());
        Assert.Empty(archive.Uploading);
        Assert.DoesNotContain(new WalSegment(1, 0x0C), archive.Segments.Keys);
        Assert.Contains(new WalSegment(2, 0x0C), archive.Segments.Keys);
        Assert.Equal(
            "archive/zabbix-cluster/17-1/0000000100000000/"
                + "000000010000000000000003-34ab754312e548cbf05402463469c43b0f45b0a8.zst",
            archive.PathOf(new WalSegment(1, 3), "zabbix-cluster"));
    }

    [Theory]
    [InlineData("000000010000000000000001-34ab754312e548cbf05402463469c43b0f45b0a8.zst", 0, false)]
    [InlineData("000000010000000000000001-34ab754312e548cbf05402463469c43b0f45b0a8.zst", 400, true)]
    [InlineData("000000010000000000000001-34ab754312e548cbf05402463469c43b0f45b0a8", 16777215, false)]
    [InlineData("000000010000000000000001-34ab754312e548cbf05402463469c43b0f45b0a8", 16777216, true)]
    public void A_segment_whose_file_was_cut_short_is_not_in_the_archive(string file, long size, bool whole)
    {
        var archive = Assert.Single(WalArchive.Of([new($"17-1/0000000100000000/{file}", size, default)], Size));

        Assert.Equal(whole, archive.Segments.ContainsKey(new WalSegment(1, 1)));
    }
}
