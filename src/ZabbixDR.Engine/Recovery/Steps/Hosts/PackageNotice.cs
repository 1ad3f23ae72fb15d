using ZabbixDR.Engine.Configuration.Packages;
using ZabbixDR.Engine.Recovery.Steps.Configuration;

namespace ZabbixDR.Engine.Recovery.Steps.Hosts;

/// <summary>The warning about packages or accounts that a new host lacks. The rebuild can continue.</summary>
internal static class PackageNotice
{
    public const string Ending = " lacks packages";
    public const string OfAccounts = " lacks accounts";

    /// <param name="packages">The missing packages.</param>
    /// <param name="archived">The old host.</param>
    /// <param name="unowned">The paths that are left out, because their owner is missing.</param>
    /// <param name="units">The services that are not installed, so that the rebuild cannot start them.</param>
    public static DrObservation[] For(
        PackageList packages, ArchivedNode? archived, List<string> unowned, List<string> units)
    {
        if (archived is null || packages.Packages.Count + unowned.Count == 0)
        {
            return [];
        }

        var (node, services) = (archived.Files.Name, ShellQuoting.Quote(units));
        var paths = unowned.Where(path => !UnixPath.Ancestors(path).Any(unowned.Contains))
            .Select(PowerShellText.Quote);
        var restore = $"Restore-DrConfiguration {PowerShellText.Argument(node)} -ArchivePath `\n"
            + $"{PowerShellText.Quote(archived.Archive.Path)} -Path `\n{string.Join(",\n", paths)}";
        if (packages.Packages.Count == 0)
        {
            const string Advice = "their files are left out. Create the missing users and groups before you continue. "
                + "If you create them after the rebuild, finish with:";
            return [new(node + OfAccounts, SafeText.Of($"{Advice}\n{restore}"))];
        }

        string?[] lines =
        [
            $"{NameList.Of(packages.Packages.Select(one => one.Name), 30)}. The services and scripts that need them "
                + "will not work. Install them before you continue.",
            packages.Local is [] ? null : $"No source offers {string.Join(", ", packages.Local)}: use their files.",
            packages.Command is { } command ? $"Run as root on {node}:\n{command}" : null,
            unowned.Count + units.Count == 0 ? null : "If you install them after the rebuild, finish with:",
            unowned is [] ? null : restore,
            units is [] ? null : $"As root:\n{PaperLine.Command($"systemctl enable {services}", 75)} &&\n"
                + PaperLine.Command($"systemctl restart {services}", 75),
        ];
        return [new(node + Ending, SafeText.Of(string.Join('\n', lines.OfType<string>())))];
    }
}
