namespace ZabbixDR.Lab.Tests;

/// <summary>The lines of a journal after which a run is killed. Each costs a whole recovery.</summary>
internal static class JournalLines
{
    private static readonly int s_step =
        Environment.GetEnvironmentVariable("ZABBIXDR_TEST_SIZE") == nameof(TestSize.Exhaustive) ? 1 : 5;

    /// <summary>Every fifth line and the named ones. With test --exhaustive, every line.</summary>
    public static IEnumerable<int> UpTo(int last, params int[] always) =>
        Enumerable.Range(1, last).Where(line => (line - 1) % s_step == 0 || always.Contains(line));
}
