namespace ZabbixDR.Lab;

/// <summary>
/// .NET compiles each method twice more after 30 calls. In processes that mostly wait for a lab, that takes more
/// processor time than it ever saves. The benchmarks keep the defaults.
/// </summary>
internal static class ShortLivedRuntime
{
    /// <summary>Lets the processes that this one starts optimize only their hottest methods.</summary>
    public static void SetForChildren()
    {
        Environment.SetEnvironmentVariable("DOTNET_TieredPGO", "0");
        Environment.SetEnvironmentVariable("DOTNET_TC_CallCountThreshold", "0x2000");
    }
}
