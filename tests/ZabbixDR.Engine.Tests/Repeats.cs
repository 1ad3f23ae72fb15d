namespace ZabbixDR.Engine.Tests;

/// <summary>How often a test repeats. The command test sets ZABBIXDR_TEST_SIZE for --all and --exhaustive.</summary>
internal static class Repeats
{
    private static readonly string? s_size = Environment.GetEnvironmentVariable("ZABBIXDR_TEST_SIZE");

    public static bool IsExhaustive => s_size == "Exhaustive";

    /// <summary>The seeds of a simulation in the extended suite.</summary>
    public static int ExtendedSeeds => IsExhaustive ? 10_000 : 100;

    /// <summary>One number for the tests of CI, and another for a run with the extended suite.</summary>
    public static int Of(int regular, int extended) => s_size is "Extended" or "Exhaustive" ? extended : regular;
}
