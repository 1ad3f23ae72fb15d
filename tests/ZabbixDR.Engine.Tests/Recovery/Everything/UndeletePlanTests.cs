using ZabbixDR.Engine.Backups.Buckets;
using ZabbixDR.Engine.Recovery.Everything;
using ZabbixDR.Engine.Runs.Plans;
using static ZabbixDR.Engine.Tests.Observation.SampleDeployment;
using static ZabbixDR.Engine.Tests.Recovery.SamplePlanning;

namespace ZabbixDR.Engine.Tests.Recovery.Everything;

public sealed class UndeletePlanTests
{
    private const string Catalog = "backup/sample/backup.info";

    [Fact]
    public void Objects_that_were_deleted_or_overwritten_since_come_back_in_one_step()
    {
        var draft = Draft(
            Version(Catalog, 1, "new"),
            Version(Catalog, -1, "old"),
            Version("deleted", 1, null),
            Version("deleted", -1, "wal"),
            Version("kept", -1, "wal"),
            Version("later", 1, "wal"));

        Assert.Equal("Bring back 2 objects in the bucket backups", Assert.Single(draft.Steps).What);
    }

    [Fact]
    public void If_nothing_was_lost_there_is_no_step() => Assert.Empty(Draft(Version(Catalog, -1, "old")).Steps);

    [Fact]
    public void A_time_without_backups_is_refused_with_the_reason()
    {
        Assert.Contains("it has no versioning", Refused());
        Assert.Contains("Specify a later time", Refused(Version(Catalog, 1, "new")));
        Assert.Contains("before the deletion began", Refused(Version(Catalog, -1, null), Version(Catalog, -2, "old")));

        static string Refused(params List<ObjectVersion> listing)
        {
            var refusal = Assert.Throws<DrException>(() => Draft(listing));
            Assert.Equal("RepositoryEmptyThen", refusal.Id);
            return refusal.Message;
        }
    }

    [Fact]
    public void A_repository_that_is_no_bucket_is_refused() => Assert.Equal(
        "RepositoryHasNoVersions",
        Assert.Throws<DrException>(() => UndeletePlan.Check(Session, new(Now, null, null))).Id);

    private static ObjectVersion Version(string key, int hours, string? tag) =>
        new(key, $"{hours}", Now.AddHours(hours), tag);

    private static PlanDraft Draft(params List<ObjectVersion> listing) => UndeletePlan.Draft(
        Node(A), new() { Type = RepositoryType.S3, Path = "/", Bucket = "backups" }, listing, new(Now, null, null));
}
