namespace ZabbixDR.Lab.Tests;

/// <summary>Somebody deletes 50 hosts. The recovery brings them back, and loses no value of the others.</summary>
public abstract class DeletedHostsTests(LabFixture fixture) : HistoryGround(fixture)
{
    private const string Counter = $"/{ProxyCounter.Host}/{ProxyCounter.Key}";
    private const string OwnDiscovery = "key_ IN ('zabbix.proxy.discovery', 'zabbix.nodes.discovery')";

    [Fact]
    public async Task The_hosts_are_back_and_the_counter_has_no_gap_and_no_duplicate()
    {
        await Frontend.StartAsync();
        try
        {
            // Zabbix would discover a proxy or its HA nodes at some time, perhaps after the target, and make items.
            await QueryAsync($"UPDATE items SET status = 1 WHERE {OwnDiscovery}");
            await using var counter = new ProxyCounter(Lab, Frontend);
            await counter.StartAsync();
            await RecoverAsync(counter);
        }
        finally
        {
            var hosts = await QueryAsync("SELECT hostid FROM hosts WHERE host ~ '^(web[0-9]{2}|scaled|late)$'");
            await (hosts.Length == 0 ? Task.CompletedTask : Frontend.DeleteAsync("host", hosts.Split('\n')));
            await Frontend.StopAsync();
            await QueryAsync($"UPDATE items SET status = 0 WHERE {OwnDiscovery}");
        }
    }

    private async Task RecoverAsync(ProxyCounter counter)
    {
        await using var alerts = new PendingAlerts(Lab, Frontend);
        await alerts.StartAsync();

        // It is a problem as long as Zabbix's value cache lacks a value of the counter.
        var gap = await Frontend.CreateAsync(
            "trigger", $$"""{"description":"gap","expression":"count({{Counter}},1h)<>last({{Counter}})"}""");
        var own = (await Frontend.CreateHostsAsync("scaled"))[0];
        var scaled = await Frontend.CreateTrapperItemAsync(own, "in[a_b]");
        var hosts = await Frontend.CreateHostsAsync(Enumerable.Range(1, 50).Select(number => $"web{number:00}"));
        await Frontend.CreateAsync("usermacro", $$"""{"hostid":"{{own}}","macro":"{$KEPT}","value":"1"}""");
        var gone = await Frontend.CreateTrapperItemAsync(hosts[0], "gone");
        var before = await ClockAsync();
        await Frontend.DeleteAsync("host", hosts);
        await QueryAsync($"INSERT INTO history_uint VALUES ({gone}, extract(epoch FROM now()), 5, 0)");
        await QueryAsync($"INSERT INTO hostmacro (hostmacroid, hostid, macro) VALUES (9000000, {own}, '{{$LOST}}')");
        var atMistake = (await counter.ValuesAsync())[^1];
        await Frontend.CreateTrapperItemAsync((await Frontend.CreateHostsAsync("late"))[0], "new");
        await Trapper.SendAsync(Lab, "late", "new", "1");
        await Trapper.SendAsync(Lab, "scaled", "in[a_b]", "8000");
        await counter.WaitForAsync(atMistake + 5);
        await new LabPgBackRest(Lab).ArchiveWalAsync(Leader);

        var plan = Path.Combine(StateFolder, "plan.json");
        var run = Run(
            $$"""
            $mistake = @(Find-PgRecoveryTarget '{{before:O}}' -Table hosts)[0]
            $null = New-DrPlan -OutFile '{{plan}}' {
                $mistake | Restore-PgPointInTime -Exclusive -KeepHistory -HoldAlerts -ExcludeItem '/scal*/in[*]'
            }
            Invoke-DrPlan '{{plan}}'
            """).Require();

        var result = Assert.Single(run.As<PgPointInTimeRestore>());
        Assert.Equal((DrRunStatus.Succeeded, Leader), (result.Status, result.Node));
        var listed = Fixture.Session.Run("param($run) $run | Get-DrRun", result).Require().As<DrRun>();
        Assert.Equal(result.Id, Assert.Single(listed).Id);
        Assert.Equal("50", await QueryAsync("SELECT count(*) FROM hosts WHERE host ~ '^web[0-9]{2}$'"));
        Assert.Equal(
            ["late new HostMissing", "scaled in[a_b] Excluded"],
            result.History!.Unpaired.Where(item => item.Reason != ZabbixUnpairedReason.Deleted)
                .Select(item => $"{item.Host} {item.Key} {item.Reason}"));
        Assert.Contains(run.Warnings, text => text.Contains("/late/new (HostMissing)", StringComparison.Ordinal));
        Assert.Contains(run.Progress, bar => bar.StatusDescription.StartsWith("Pairing", StringComparison.Ordinal));
        Assert.Equal("0", await QueryAsync($"SELECT count(*) FROM history_uint WHERE itemid = {scaled}"));
        Assert.Equal("5", await QueryAsync($"SELECT value FROM history_uint WHERE itemid = {gone}"));

        await counter.WaitForAsync((await counter.ValuesAsync())[^1] + 2);
        var last = await counter.StopAsync();
        Assert.Equal(Enumerable.Range(1, last), await counter.ValuesAsync());
        await UntilAsync($"value = 0 AND state = 0 FROM triggers WHERE triggerid = {gap}");
        Assert.Equal(50, result.Findings.Single(finding => finding.Id == "hosts.back").Names.Count);
        Assert.Contains(
            "is undone: macros set without an audit entry: {$LOST} of scaled", result.Findings.Select(one => one.Text));
        await alerts.WereHeldBackAsync(result);

        // What was left out can follow later. Zabbix restarts for it, and so writes its trends.
        var kept = await KeptStateAsync(result.KeptData!);
        Assert.Equal(1, Carry().Values);
        Assert.Equal(Enumerable.Range(1, last), await counter.ValuesAsync());
        await TrendsAreRightAsync(counter.ItemId);
        await TrendsAreRightAsync(scaled);
        Assert.Equal(kept, await KeptStateAsync(result.KeptData!));
        await LeftNothingAsync();
    }
}

[Collection(LabTestGroup.Name)]
[Trait(TestRun.GenerationTrait, "reference")]
public sealed class DeletedHostsOnReferenceTests(LabFixture fixture) : DeletedHostsTests(fixture);

[Collection(LabTestGroup.Name)]
[Trait(TestRun.GenerationTrait, "plain")]
[Trait("Category", "Extended")]
public sealed class DeletedHostsOnPlainTests(LabFixture fixture) : DeletedHostsTests(fixture);
