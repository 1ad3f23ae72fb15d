using ZabbixDR.Lab;

namespace ZabbixDR.Benchmarks;

/// <summary>A command of the module in a PowerShell of its own, which is connected to a lab.</summary>
internal static class ModuleCandidate
{
    /// <param name="lab">The lab.</param>
    /// <param name="state">The folder for the module's journals.</param>
    /// <param name="command">The command. It asks no question.</param>
    /// <param name="module">The manifest of another build; null for the staged one.</param>
    public static Candidate Of(TwoSiteLab lab, string state, string command, string? module = null) => new(
        "ZabbixDR",
        [
            "nsenter", $"--net=/run/netns/{lab.NetworkNamespace}", "--",
            ImportBenchmark.FindPwsh() ?? throw new InvalidOperationException("there is no pwsh on PATH"),
            "-NoProfile", "-NonInteractive", "-Command",
            "$ErrorActionPreference = 'Stop'; $ConfirmPreference = 'None'; "
                + $"Import-Module '{module ?? Repository.StagedModule}'; "
                + $"Connect-DrDeployment '{lab.TopologyFile}' -WarningAction Ignore; {command}",
        ])
    {
        Environment = new Dictionary<string, string> { ["XDG_STATE_HOME"] = state },
        Limit = TimeSpan.FromHours(1),
    };
}
