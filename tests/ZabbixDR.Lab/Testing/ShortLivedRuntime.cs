namespace ZabbixDR.Lab;

/// <summary>
/// .NET compiles each method twice more after 30 calls, maps the code twice, and lets idle threads spin. In processes
/// that mostly wait for a lab, that only takes processor time from the lab. The benchmarks keep the defaults.
/// </summary>
internal static class ShortLivedRuntime
{
    /// <summary>Applies to the processes that this one starts.</summary>
    public static void SetForChildren()
    {
        Environment.SetEnvironmentVariable("DOTNET_TieredPGO", "0");
        Environment.SetEnvironmentVariable("DOTNET_TC_CallCountThreshold", "0x2000");
        Environment.SetEnvironmentVariable("DOTNET_ThreadPool_UnfairSemaphoreSpinLimit", "0");
        Environment.SetEnvironmentVariable("DOTNET_EnableWriteXorExecute", "0");
    }
}
