using ZabbixDR.Engine.Checks.Readiness.Repository;
using ZabbixDR.Engine.Observation;
using ZabbixDR.Engine.PgBackRest.Info;
using ZabbixDR.Engine.Status;
using ZabbixDR.Engine.Tests.Observation;
using ZabbixDR.Engine.Tests.Recovery.Copy.Drill;
using static ZabbixDR.Engine.Tests.Observation.SampleDeployment;

namespace ZabbixDR.Engine.Tests.Checks.Readiness;

public sealed class RepositorySharedTests
{
    private static readonly SampleDeployment s_healthy = new();

    // Each reading is the newest WAL segment ("-" for none), and then the labels of the sets.
    [Theory]
    [InlineData("5 F1", "5 F1", "-", "-", CheckStatus.Fail)]
    [InlineData("5", "5", "-", "-", CheckStatus.Fail)]
    [InlineData("9 F1", "9 F1", "5 F1", "5 F1", CheckStatus.Fail)]
    [InlineData("5 F1", "5 F1", "5 F1", "5 F1", CheckStatus.Pass)]
    [InlineData("6 F1", "8 F1", "5 F1", "7 F1", CheckStatus.Pass)]
    [InlineData("5 F1 F2", "5 F1 F2", "5 F1", "5 F1 F2", CheckStatus.Pass)]
    [InlineData("5 F1 F2", "5 F2", "5 F2", "5 F2", CheckStatus.Pass)]
    [InlineData("5 F1", "5 F1 F2", "5 F1", "5 F1", CheckStatus.Pass)]
    public void Servers_must_see_the_same_content_apart_from_what_changes_meanwhile(
        string first, string second, string otherFirst, string otherSecond, CheckStatus status)
    {
        var rows = new RepositoryShared().Rows(s_healthy, [View(A, first, second), View(B, otherFirst, otherSecond)]);

        Assert.Equal(status, Assert.Single(rows).Status);
    }

    [Theory]
    [InlineData("xfs", "2", CheckStatus.Fail)]
    [InlineData("xfs", "1", CheckStatus.Pass)]
    [InlineData("nfs", "2", CheckStatus.Pass)]
    public void Empty_stanzas_on_local_file_systems_are_one_only_in_the_same_directory(
        string type, string identity, CheckStatus status)
    {
        RepositoryView[] views = [View(A, "-", "-", new("xfs", "1")), View(B, "-", "-", new(type, identity))];

        Assert.Equal(status, Assert.Single(new RepositoryShared().Rows(s_healthy, views)).Status);
    }

    [Fact]
    public void A_server_that_does_not_answer_is_an_error()
    {
        RepositoryView[] views = [View(A, "5 F1", "5 F1"), new(B, new(null, SampleAnswers.Silence))];

        var row = Assert.Single(new RepositoryShared().Rows(s_healthy, views));

        Assert.Equal((B, CheckStatus.Error), (row.Node, row.Status));
    }

    [Fact]
    public void A_repository_that_is_not_shared_is_lost_with_the_server_that_has_the_backups()
    {
        var state = s_healthy.Where(
            all => all with { RepositoryViews = [View(A, "9", "9"), View(B, "5 F1", "5 F1")] });

        var losses = PredictSurvival.Of(state)
            .Where(one => one.Finding.Contains($"only the disk of {B}", StringComparison.Ordinal)).ToList();

        Assert.Equal(["site B", B], losses.Select(one => one.Lost));
        Assert.DoesNotContain(losses, one => one.Status == CheckStatus.Pass);
    }

    private static RepositoryView View(string node, string first, string second, RepositoryDirectory? place = null) =>
        new(node, Content(first.Split(' ')))
        {
            Later = Content(second.Split(' ')),
            Directories = new Dictionary<int, Fact<RepositoryDirectory>> { [1] = new(place) },
        };

    private static Fact<StanzaContent> Content(string[] words) =>
        new(new StanzaContent([.. words[1..].Select(label => DrillSamples.Set(label, Now))], [])
        {
            Repositories = [1],
            Databases = [new(1, 1, Database, words[0] == "-" ? null : words[0])],
        });
}
