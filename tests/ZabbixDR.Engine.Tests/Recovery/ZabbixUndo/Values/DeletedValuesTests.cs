using ZabbixDR.Engine.Recovery.Targets.Transactions;
using ZabbixDR.Engine.Recovery.ZabbixUndo.Values;

namespace ZabbixDR.Engine.Tests.Recovery.ZabbixUndo.Values;

public sealed class DeletedValuesTests
{
    private const string File = "1663/16387/18320";

    [Theory]
    [InlineData("zbx.history", null, 0, PgRelationFate.Kept, "")]
    [InlineData("zbx.history", null, 1, PgRelationFate.Kept, "history")]
    [InlineData("zbx.history", null, 0, PgRelationFate.Truncated, "history")]
    [InlineData("_timescaledb_internal._hyper_1_1_chunk", "zbx.trends", 1, PgRelationFate.Kept, "trends")]
    [InlineData("other.history", null, 1, PgRelationFate.Kept, "")]
    [InlineData("_timescaledb_internal.compress_hyper_2_3_chunk", null, 1, PgRelationFate.Kept, null)]
    [InlineData(File, null, 1, PgRelationFate.Kept, null)]
    [InlineData(File, null, 0, PgRelationFate.Dropped, null)]
    public void A_table_is_complete_only_if_no_change_can_have_removed_its_rows(
        string relation, string? parent, long deleted, PgRelationFate fate, string? lacking)
    {
        var change = new PgRelationChange { Relation = relation, Parent = parent, Database = "zabbix", File = File };
        var transaction = new PgWalTransaction
        {
            Time = default,
            Xid = 900,
            Lsn = default,
            TargetTimeline = 1,
            Changes = [change with { Inserted = 5, Deleted = deleted, Fate = fate }],
            DroppedDatabases = [],
            IsPartial = false,
        };

        var tables = DeletedValues.TablesOf([transaction], new ZabbixTables("zabbix", "zbx"));

        Assert.Equal(lacking, tables is null ? null : string.Join(',', tables));
    }
}
