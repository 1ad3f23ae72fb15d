using System.Reflection;

namespace ZabbixDR.Pipeline.Parameters;

/// <summary>
/// PowerShell prefers a cmdlet's own parameters to the common ones. So a cmdlet with a parameter that begins with V has
/// a hidden switch V, or -v would mean that parameter.
/// </summary>
internal static class ShortVerbose
{
    /// <summary>There is no public way to turn -Verbose on. This sets what CommonParameters.Verbose sets.</summary>
    public static SwitchParameter Set(Cmdlet cmdlet, SwitchParameter value)
    {
        cmdlet.CommandRuntime?.GetType().GetProperty("Verbose", BindingFlags.Instance | BindingFlags.NonPublic)
            ?.SetValue(cmdlet.CommandRuntime, value.IsPresent);
        return value;
    }
}
