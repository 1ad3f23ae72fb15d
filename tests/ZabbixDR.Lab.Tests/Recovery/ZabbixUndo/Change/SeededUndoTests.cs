namespace ZabbixDR.Lab.Tests;

/// <summary>Changes are undone in a random order, while values, discovery and autoregistration go on.</summary>
[Collection(LabTestGroup.Name)]
[Trait("Category", "Extended")]
public sealed class SeededUndoTests(LabFixture fixture) : IAsyncLifetime
{
    private const string Values = "FROM history_uint JOIN items USING (itemid) "
        + "WHERE key_ IN ('queue[b]', 'beat', 'tick')";

    private const string Registered = "FROM hosts WHERE host = 'auto01'";

    private readonly FrontendApi _frontend = new(fixture.Lab);
    private string _leader = "";

    public static TheoryData<int> Seeds =>
        [.. (Environment.GetEnvironmentVariable("ZABBIXDR_UNDO_SEEDS") ?? "1").Split(',').Select(int.Parse)];

    private TwoSiteLab Lab => fixture.Lab;

    public async ValueTask InitializeAsync()
    {
        await Lab.WaitHealthyAsync();
        await _frontend.StartAsync();
        _leader = await Lab.LeaderAsync();
    }

    public async ValueTask DisposeAsync() => await Lab.ResetAsync();

    [Theory]
    [Trait(TestMethod.MinutesTrait, "5")]
    [MemberData(nameof(Seeds))]
    public async Task Each_kind_of_change_is_undone_as_if_it_had_never_been_made(int seed)
    {
        var random = new Random(seed);
        var objects = new SampleObjects(_frontend, await _frontend.IsZabbix6Async());
        await objects.CreateAsync();
        var (rule, tick) = await StartBusyHostsAsync();
        await Trapper.SendAsync(Lab, "db01", "load", "1");
        await WaitForValuesAsync();
        fixture.Session.Run("Invoke-PgBackRestBackup Incr -Confirm:$false").Require();
        var original = await objects.DescribeAsync();
        var batches = (await ChangeAllAsync(objects, random)).Chunk(7).ToList();
        await RefuseDuplicatesAsync(objects, [.. batches.SelectMany(batch => batch)], random);
        var (expected, values) = (await objects.DescribeAsync(), await ValuesAsync());
        var busy = await ChangeBusyHostsAsync(rule, tick);
        await RemoveValuesOfDeletedItemsAsync();
        var newcomer = await QueryAsync($"SELECT hostid {Registered}");

        foreach (var batch in batches)
        {
            var isFirst = batch == batches[0];
            PgWalTransaction[] piped = [.. batch.Select(change => change.Transaction), .. isFirst ? busy : []];
            random.Shuffle(piped);
            var undone = fixture.Session
                .Run("param($all) $all | Undo-ZabbixChange -RenameNewHost -Confirm:$false", piped.ToList()).Require();

            Assert.Equal(piped.Length, undone.As<ZabbixChangeUndo>().Count);
            if (isFirst)
            {
                Assert.Equal("t", await QueryAsync($"SELECT host <> 'auto01' FROM hosts WHERE hostid = {newcomer}"));
                await _frontend.DeleteAsync("host", newcomer);
            }

            expected.ExceptWith(batch.SelectMany(change => change.Added));
            expected.UnionWith(batch.SelectMany(change => change.Gone));
            AssertSame(expected, await objects.DescribeAsync(), string.Join('\n', piped.AsEnumerable()));
        }

        await Trapper.SendAsync(Lab, "db01", "load", "9");
        await WaitForDiscoveryAsync();
        AssertSame(original, await objects.DescribeAsync(), "after another discovery");
        Assert.Empty(values.Except(await ValuesAsync()));
        await WaitForValuesAsync();
        await WaitForAsync($"SELECT count(*) = 2 FROM history_uint WHERE itemid = {objects["load"]}");
        await WaitForAsync($"SELECT count(*) = 1 FROM problem WHERE source = 0 AND objectid = {objects["high"]}");
        var seen = await _frontend.AskAsync("host.get", """{"output":["host"]}""", "anna");
        Assert.Equal(4, seen.GetArrayLength());
        await objects.UpdateAllAsync();
    }

    private async Task RefuseDuplicatesAsync(SampleObjects objects, Change[] changes, Random random)
    {
        string[] names = ["hot", "graph", "dashboard", "map", "maintenance"];
        random.Shuffle(names);
        var remade = new List<(string Kind, string Id)>();
        foreach (var name in names[..3]) remade.Add(await objects.RemakeAsync(name));
        var deletions = changes.Where(one => names[..3].Any(name => one.Parameters == $"[\"@{name}\"]"))
            .Select(one => one.Transaction).ToList();
        var before = await objects.DescribeAsync();

        const string Undo = "param($all) $all | Undo-ZabbixChange -Force";
        var rows = fixture.Session.Run($"{Undo} -Preview", deletions).Require().As<ZabbixUndoPreview>();
        var refusal = fixture.Session.Run($"{Undo} -Confirm:$false", deletions).SingleError;
        Assert.StartsWith("ChangeBlocked,", refusal.FullyQualifiedErrorId);

        AssertSame(before, await objects.DescribeAsync(), "after the refusal");
        foreach (var (kind, id) in remade)
        {
            Assert.Contains(rows, row => $"{row.Conflict}".Contains(kind) && row.Conflict!.Contains($"(id {id}"));
            await _frontend.DeleteAsync(kind, id);
        }
    }

    private static void AssertSame(HashSet<string> expected, HashSet<string> actual, string when) => Assert.True(
        actual.SetEquals(expected),
        $"{when}\nmissing: {string.Join('\n', expected.Except(actual))}\n"
            + $"extra: {string.Join('\n', actual.Except(expected))}");

    private async Task<(string Rule, string Tick)> StartBusyHostsAsync()
    {
        // With compression, Zabbix refuses history.clear.
        await _frontend.AskAsync("housekeeping.update", """{"compression_status":0}""");
        await _frontend.CreateAsync("action", """{"name":"Add","eventsource":2,"operations":[{"operationtype":2}]}""");
        var rule = await BusyHosts.CreateQueueRuleAsync(_frontend);
        var tick = await _frontend.CreateTrapperItemAsync((await _frontend.CreateHostsAsync("busy01"))[0], "tick");
        await Trapper.ReloadServersAsync(Lab);
        await BusyHosts.StartAsync(Lab);
        await WaitForAsync("SELECT count(*) = 4 FROM hosts WHERE host ~ '^(auto01|vm-.)$'");
        await _frontend.CreateTrapperItemAsync(await QueryAsync($"SELECT hostid {Registered}"), "beat");
        return (rule, tick);
    }

    // Returns the wrong filter, its deletions of items and of hosts, the deletion of a host, and the cleared history.
    private async Task<IReadOnlyList<PgWalTransaction>> ChangeBusyHostsAsync(string rule, string tick)
    {
        var since = $"{DateTimeOffset.UtcNow:O}";
        await _frontend.AskAsync(
            "discoveryrule.update",
            $$"""{"filter":{"evaltype":0,"conditions":[{"macro":"{#Q}","value":"a"}]},"itemid":"{{rule}}"}""");
        await _frontend.DeleteAsync("host", await QueryAsync($"SELECT hostid {Registered}"));
        await _frontend.AskAsync("history.clear", $"[{tick}]");
        await Trapper.ReloadServersAsync(Lab);
        await WaitForAsync($"SELECT count(*) = 1 {Registered}");
        await WaitForAsync("SELECT count(*) = 2 FROM auditlog WHERE action = 2 AND resourcename ~ '^(Queue |vm-)b$'");

        var found = fixture.Session.Run(
            $"""
            Find-PgRecoveryTarget '{since}' -Name Queues -IncludeDiscovery -ArchiveWal
            Find-PgRecoveryTarget '{since}' -Name auto01, tick -User Admin
            """).Require().As<PgWalTransaction>();
        Assert.True(found.Count == 5, string.Join('\n', found));
        return found;
    }

    // As the housekeeper does, except on hypertables.
    private Task<string> RemoveValuesOfDeletedItemsAsync() => QueryAsync(
        "DELETE FROM history_uint WHERE itemid NOT IN (SELECT itemid FROM items); DELETE FROM housekeeper");

    // Returns each transaction with the objects that it took away and added, in the order in which to undo them.
    private async Task<Change[]> ChangeAllAsync(SampleObjects objects, Random random)
    {
        var changes = objects.Changes.ToArray();
        random.Shuffle(changes);
        var views = new List<HashSet<string>> { await objects.DescribeAsync() };
        var since = $"{DateTimeOffset.UtcNow:O}";
        foreach (var (method, parameters) in changes)
        {
            await objects.ChangeAsync(method, parameters);
            views.Add(await objects.DescribeAsync());
        }

        // Zabbix 6.0 writes no audit entry when it deletes a discovery rule.
        var found = fixture.Session.Run("param($since) Find-PgRecoveryTarget -After $since -All -ArchiveWal", since)
            .Require().As<PgWalTransaction>()
            .Where(one => one.Audit.Any(entry => entry is { User: "Admin", Action: <= ZabbixAuditAction.Delete })
                || one.Changes.Any(change => change.Deleted > 0 && change.Table.Split('.')[^1] == "item_discovery"))
            .ToList();
        Assert.True(changes.Length == found.Count, string.Join('\n', found));
        var made = found.Select((one, index) => new Change(
            one,
            changes[index].Parameters,
            [.. views[index].Except(views[index + 1])],
            [.. views[index + 1].Except(views[index])])).ToArray();
        Assert.All(made, change => Assert.NotEmpty(change.Gone));
        random.Shuffle(made);
        return made;
    }

    // The server notes the time before it deletes anything. So only a second run shows that the first has ended.
    private async Task WaitForDiscoveryAsync()
    {
        for (var run = 0; run < 2; run++)
        {
            await WaitForAsync($"SELECT lastcheck > {DateTimeOffset.UtcNow.ToUnixTimeSeconds()} "
                + "FROM item_discovery JOIN items USING (itemid) WHERE items.key_ = 'queue[a]'");
        }
    }

    private Task WaitForValuesAsync() => WaitForAsync(
        $"SELECT count(DISTINCT itemid) = 3 {Values} AND clock > {DateTimeOffset.UtcNow.ToUnixTimeSeconds()}");

    private async Task<string[]> ValuesAsync() => (await QueryAsync($"SELECT key_, history_uint {Values}")).Split('\n');

    private Task WaitForAsync(string query) => Wait.UntilAsync(
        query, TimeSpan.FromMinutes(1), async _ => await QueryAsync(query) == "t" ? null : "not yet", default);

    private Task<string> QueryAsync(string query) =>
        Lab.QueryAsync(_leader, "zabbix", $"SET search_path = {Lab.Plan.Generation.ZabbixSchema}; {query}");

    private sealed record Change(PgWalTransaction Transaction, string Parameters, string[] Gone, string[] Added);
}
