namespace ZabbixDR.Lab.Tests;

/// <summary>What is refused before a copy is made, and Zabbix's own hypertable. TableSqlTests has the others.</summary>
[Collection(LabTestGroup.Name)]
public sealed class TableKindsTests(LabFixture fixture) : IAsyncLifetime
{
    // 63 bytes.
    private const string Name = "Xröße v1.0 \"it's\" :a \\b $c ööööööööööööööööö";

    private readonly LabPgBackRest _pgBackRest = new(fixture.Lab);
    private string _leader = "";

    private TwoSiteLab Lab => fixture.Lab;

    public async ValueTask InitializeAsync()
    {
        await Lab.WaitHealthyAsync();
        _leader = await Lab.LeaderAsync();
        await DisposeAsync();
    }

    public async ValueTask DisposeAsync() =>
        await QueryAsync($"DROP TABLE IF EXISTS kinds; DROP TABLE IF EXISTS {Quote(Name)}");

    [Theory]
    [InlineData("CREATE UNLOGGED TABLE kinds (n int)", "kinds -NewName before", "TableUnfit")]
    [InlineData("CREATE TABLE kinds (n int CHECK (n > random()))", "kinds -NewName before", "TableRunsFunctions")]
    [InlineData("SELECT 1", "nowhere.kinds", "TableSchemaMissing")]
    [InlineData("SELECT 1", "kinds -NewName ('ö' * 32)", "TableNameTooLong")]
    public async Task What_cannot_be_done_is_refused_under_WhatIf(string table, string arguments, string error)
    {
        await QueryAsync(table);

        var run = fixture.Session.Run($"Restore-PgTable {arguments} -Latest -WhatIf");

        Assert.StartsWith($"{error},", run.SingleError.FullyQualifiedErrorId, StringComparison.Ordinal);
    }

    [Fact]
    [Trait("Category", "Extended")]
    [Trait(TestRun.GenerationTrait, "reference")]
    public async Task Zabbix_s_audit_log_comes_back_under_another_name_and_DumpCommand_has_all_its_rows()
    {
        var target = await TargetAsync();
        await _pgBackRest.ArchiveWalAsync(_leader);

        var restored = fixture.Session
            .Run("param($t, $n) Restore-PgTable auditlog $t -NewName $n -Confirm:$false", target, Quote(Name))
            .Require().As<PgTableRestore>()[0];
        var drill = fixture.Session
            .Run("param($t) Invoke-PgRestoreDrill $t -Keep -Skip Amcheck, Checksums -Confirm:$false", target)
            .Require().As<PgRestoreDrill>()[0];
        var command = drill.DumpCommand!.Replace("TABLE >TABLE.dump", "auditlog", StringComparison.Ordinal);
        var dump = await Lab.ExecAsync(drill.Node, "sh", "-c", command);
        await Lab.ExecCheckedAsync(drill.Node, "sh", "-c", drill.EndCommand!);

        Assert.True(restored.Rows > 0);
        Assert.Equal(
            $"{restored.Rows}",
            await QueryAsync($"SELECT count(*) FROM (TABLE auditlog INTERSECT TABLE {Quote(Name)}) t"));
        var lines = dump.Output.TrimEnd().Split('\n');
        Assert.Equal(("COPY auditlog FROM stdin;", restored.Rows, "\\."), (lines[0], lines.Length - 2L, lines[^1]));
    }

    private static string Quote(string name) => $"\"{name.Replace("\"", "\"\"", StringComparison.Ordinal)}\"";

    private Task<string> QueryAsync(string query) => Lab.QueryAsync(_leader, "zabbix", query);

    private Task<string> TargetAsync() => QueryAsync("SELECT to_jsonb(clock_timestamp())->>0");
}
