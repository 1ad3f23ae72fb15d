using ZabbixDR.Engine.Nodes.Local;

namespace ZabbixDR.Engine.Schedules;

/// <summary>How scheduled jobs run the module.</summary>
/// <param name="User">The user that runs them. The topology names keys that only this user may read.</param>
/// <param name="PowerShell">PowerShell's program.</param>
/// <param name="Module">The path of the module.</param>
/// <param name="Topology">The path of the topology file.</param>
internal sealed partial record ModuleRun(string User, string PowerShell, string Module, string Topology)
{
    private const string Place = "@run@";

    /// <summary>As this session runs the module.</summary>
    public static ModuleRun OfThisSession(DrTopology topology)
    {
        var libraries = Path.GetDirectoryName(typeof(ModuleRun).Assembly.Location)!;
        return new ModuleRun(
            Environment.UserName,
            ThisMachine.PowerShell,
            Path.Combine(Path.GetDirectoryName(libraries)!, "ZabbixDR.psd1"),
            topology.Path);
    }

    /// <summary>
    /// As the installed jobs run it; null if the script is not of this module. Each of several administrators may have
    /// installed them.
    /// </summary>
    public static ModuleRun? Read(string? script)
    {
        var written = Written().Match(script ?? "").Groups[1].Value.Replace("''", "'", StringComparison.Ordinal);
        try
        {
            return written.Length == 0 ? null : JsonSerializer.Deserialize<ModuleRun>(written);
        }
        catch (JsonException)
        {
            return null;
        }
    }

    /// <summary>Writes it into the script.</summary>
    public string In(string script) => script.Replace(
        Place, JsonSerializer.Serialize(this).Replace("'", "''", StringComparison.Ordinal), StringComparison.Ordinal);

    [GeneratedRegex("^\\$run = ConvertFrom-Json '(.*)'$", RegexOptions.Multiline | RegexOptions.CultureInvariant)]
    private static partial Regex Written();
}
