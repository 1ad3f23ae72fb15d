namespace ZabbixDR.Engine.Tests.Recovery.Targets.Transactions;

/// <summary>REPACK (CONCURRENTLY) of PostgreSQL 19. Recorded/README.md has the statements.</summary>
public sealed class RepackTests
{
    [Theory]
    [InlineData(664, "deleted 30 rows of public.plain")]
    [InlineData(666, "deleted 40 rows of public.toasted")]
    [InlineData(668, "deleted 7 rows of public.toasted")]
    public async Task A_deletion_names_its_table_although_that_was_repacked_since(int xid, string expected) =>
        Assert.Contains(expected, (await CompressionTests.ReadAsync("repack-19"))[xid].Summary.Split("; "));
}
