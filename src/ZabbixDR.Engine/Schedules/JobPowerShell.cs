using System.Reflection;

namespace ZabbixDR.Engine.Schedules;

/// <summary>
/// The PowerShell of the installed jobs. It is read and not started: another user may have installed them, and can
/// replace that program.
/// </summary>
internal static partial class JobPowerShell
{
    /// <summary>A finding if it is known to be older than the manifest of the jobs' module allows; else null.</summary>
    public static string? TooOld(ModuleRun run)
    {
        try
        {
            var required = RequiredVersion().Match(SmallFile.ReadText(run.Module)).Groups[1].Value;
            var found = VersionOf(run.PowerShell);
            return found is not null && Version.TryParse(required, out var needed) && found < needed
                ? $"the job's PowerShell {found.ToString(2)} ({SafeText.Of(run.PowerShell)}) is too old for its "
                    + $"module, which needs {needed}"
                : null;
        }
        catch (Exception error) when (error is IOException or UnauthorizedAccessException or BadImageFormatException)
        {
            return null;
        }
    }

    private static Version? VersionOf(string program)
    {
        // Path.Combine keeps a program that has its own folder.
        var folders = JobPrograms.SearchPath["PATH=".Length..].Split(':');
        if (folders.Select(folder => Path.Combine(folder, program)).FirstOrDefault(File.Exists) is not { } path)
        {
            return null;
        }

        var home = Path.GetDirectoryName(File.ResolveLinkTarget(path, returnFinalTarget: true)?.FullName ?? path)!;
        return AssemblyName.GetAssemblyName(Path.Combine(home, "System.Management.Automation.dll")).Version;
    }

    [GeneratedRegex(@"^\s*PowerShellVersion\s*=\s*'([0-9]+\.[0-9]+)", RegexOptions.Multiline)]
    private static partial Regex RequiredVersion();
}
