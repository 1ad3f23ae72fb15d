namespace ZabbixDR.Lab.Tests;

/// <summary>One point-in-time recovery that is killed again and again, and resumed by several operators.</summary>
[Collection(LabTestGroup.Name)]
[Trait("Category", "Extended")]
[Trait(TestMethod.MinutesTrait, "5")]
public sealed class InterruptedRecoveryTests(LabFixture fixture) : HistoryGround(fixture)
{
    private const string Resume = KilledOperator.Resume;

    public static TheoryData<int?> Lines => JournalLines.UpTo(67);

    [Theory]
    [MemberData(nameof(Lines))]
    public async Task A_killed_recovery_to_a_transaction_is_resumed_and_keeps_the_history(int? line)
    {
        var pgBackRest = new LabPgBackRest(Lab);
        var sets = (await pgBackRest.LabelsAsync(Leader)).Count;
        await Frontend.StartAsync();
        var host = (await Frontend.CreateHostsAsync("old"))[0];
        var item = await Frontend.CreateTrapperItemAsync(host, "number");
        var (_, transaction) = await DeleteRowsAsync();
        var now = DateTimeOffset.UtcNow.ToUnixTimeSeconds();
        await QueryAsync($"INSERT INTO history_uint SELECT {item}, {now}, n, n FROM generate_series(1, 9) n");
        var history = $"SELECT clock, ns, value FROM history_uint WHERE itemid = {item} ORDER BY ns";
        var values = await QueryAsync(history);

        var script = $"Restore-PgPointInTime -TargetXid {transaction} -Exclusive -KeepHistory -Confirm:$false";
        await KilledOperator.InterruptAsync(Lab, StateFolder, script, line);
        await (line is null ? ChangeOperatorsAsync() : Task.CompletedTask);
        var result = await ResumeToTheEndAsync();

        Assert.StartsWith("before commit of transaction ", result.Stop, StringComparison.Ordinal);
        Assert.Equal(sets + 1, (await pgBackRest.LabelsAsync(Leader)).Count);
        Assert.NotNull(result.History!.Restarted);
        Assert.Equal(values, await QueryAsync(history));
        await TrendsAreRightAsync(item);
        await Frontend.DeleteAsync("host", host);
        await Frontend.StopAsync();
    }

    // The nodes do not know yet that the timeline is archived, and then that the set is made.
    private async Task ChangeOperatorsAsync()
    {
        await KilledOperator.RunPastAsync(Lab, StateFolder, Resume, $"wait-primary-{Leader}");
        AnotherOperator();
        await KilledOperator.RunPastAsync(Lab, StateFolder, Resume, "full-backup");
        AnotherOperator();
        await KilledOperator.RunUntilAsync(Lab, StateFolder, Resume, "keep-history");
        AnotherOperator();
    }

    private async Task<PgPointInTimeRestore> ResumeToTheEndAsync()
    {
        var result = Assert.Single(Run(Resume).Require().As<PgPointInTimeRestore>());

        Assert.Equal(DrRunStatus.Succeeded, result.Status);
        await Lab.WaitHealthyAsync();
        await IsBackAsync();
        await LeftNothingAsync();
        return result;
    }
}
