using ZabbixDR.Engine.PgBackRest.Config;
using ZabbixDR.Engine.PgBackRest.Info;
using ZabbixDR.Engine.PgBackRest.Keeping;
using static ZabbixDR.Engine.Tests.Backups.Keeping.ModelRepository;

namespace ZabbixDR.Engine.Tests.Backups.Keeping;

/// <summary>
/// One letter is the set of one day: F and D are the server's own, R is a recovery's, O an old host's on the timeline
/// before, and T a test restore's on the timeline after.
/// </summary>
public sealed class CountedSetsTests : IDisposable
{
    private readonly ExpirySteps _steps = new();

    public void Dispose() => _steps.Dispose();

    [Theory]
    [InlineData("FFRRRRD", 2, null, "FFRRRRD")]
    [InlineData("FFRRRRF", 2, null, "FRRRRF")]
    [InlineData("FFRRFF", 2, null, "FF")]
    [InlineData("RRF", 2, null, "RRF")]
    [InlineData("FFOOD", 2, null, "FFOOD")]
    [InlineData("FFTTF", 2, null, "FTTF")]
    [InlineData("FTFF", 2, null, "FF")]
    [InlineData("FFOODDF", null, 2, "FOODDF")]
    [InlineData("FOFDDDF", null, 2, "FDDDF")]
    public void A_set_of_a_recovery_or_of_another_server_pushes_out_no_other(
        string sets, int? full, int? days, string left)
    {
        foreach (var keeps in new[] { false, true })
        {
            var repository = Make(WithKeep(full) with { RetentionDays = days, RetentionKeep = keeps }, sets);
            var going = keeps
                ? _steps.Of(repository).Where(step => step.StartsWith("expire --set=", StringComparison.Ordinal))
                    .Select(step => step.Split('=')[1])
                : _steps.GoingIn(repository);

            var removed = repository.WithDependents(repository.Sets.IntersectBy(going, set => set.Label));
            Assert.Equal(left, string.Concat(sets.Where((_, index) => !removed.Contains(repository.Sets[index]))));
            Assert.Single(_steps.Of(repository), step => step == "expire" || step.Contains("-archive="));
        }
    }

    [Fact]
    public void The_retention_of_WAL_and_of_differential_backups_is_raised_too()
    {
        var repository = Make(WithKeep(3), "FFDRRD");
        var retention = new Retention(3, null, 2) { Archive = 2 };

        var raised = CountedSets.Raise(retention, repository.Read(), repository.Now);

        Assert.Equal(new Retention(Retention.Unlimited, null, 4) { Archive = 4 }, raised);
    }

    [Fact]
    public void The_record_of_the_history_outlives_the_set_that_has_it()
    {
        var repository = Make(WithKeep(1) with { RetentionKeep = false }, "FF");
        repository.Sets[1].Annotations.Remove(HistoryRecord.Key);

        var history = _steps.Prepare(repository).Single().History;

        Assert.Equal(repository.Sets[1].Label, history?.Set.Label);
        Assert.Equal(repository.Sets[0].Annotations[HistoryRecord.Key], history?.Record.Text);
    }

    private static ModelRepository Make(RepositorySettings settings, string sets)
    {
        var repository = new ModelRepository(settings) { Now = TimeOf("2027-01-01") };
        foreach (var letter in sets)
        {
            repository.Now = repository.Now.AddDays(1);
            var set = repository.Take(letter == 'D' ? 'D' : 'F');
            set.Timeline += (letter == 'T' ? 1 : 0) - (letter == 'O' ? 1 : 0);
            if (letter is not ('O' or 'T'))
            {
                set.Annotations[letter == 'R' ? "zabbixdr-run" : HistoryRecord.Key] = "version=1,timeline=5,4=0/100";
            }
        }

        repository.Now = repository.Now.AddHours(1);
        return repository.Install();
    }
}
