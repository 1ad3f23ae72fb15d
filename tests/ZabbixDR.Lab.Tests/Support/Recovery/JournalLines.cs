namespace ZabbixDR.Lab.Tests;

/// <summary>The lines of a journal after which a run is killed. Each costs a whole recovery.</summary>
internal static class JournalLines
{
    public static bool IsExhaustive { get; } =
        Environment.GetEnvironmentVariable("ZABBIXDR_TEST_SIZE") == nameof(TestSize.Exhaustive);

    /// <summary>For <see cref="KilledOperator.InterruptAsync"/>: null, and with --exhaustive each line.</summary>
    public static TheoryData<int?> UpTo(int last) =>
        [.. Enumerable.Range(1, IsExhaustive ? last : 0).Cast<int?>().Prepend(null)];
}
