using ZabbixDR.Engine.Configuration.Archive;

namespace ZabbixDR.Engine.Recovery.Steps.Hosts;

/// <summary>The scheduled jobs of an old host that need the operator after a rebuild.</summary>
internal static class JobsLeft
{
    /// <param name="old">The node in its archive.</param>
    /// <param name="isHere">Whether the node is this machine, whose jobs are checked after the run.</param>
    public static IEnumerable<string> Of(ManifestNode old, DrTopology topology, bool isHere)
    {
        var program = NodeInventory.JobProgram(topology, isManagement: true);
        if (!isHere && old.Entries.Any(entry => entry.Path == program))
        {
            yield return $"{old.Name}: the module's own jobs ran there, and are not installed completely. They need "
                + "PowerShell, the module, and the topology file with its keys. Run Install-DrSchedule on that host.";
        }

        var timers = OldUnits.Of(old, [], topology).Others
            .Where(unit => UnixPath.Extension(unit) == ".timer" && OldUnits.IsWritten(old, unit)).ToList();
        if (old.Others is not null && timers.Count > 0)
        {
            yield return $"{old.Name}: the rebuild does not enable your own timers, because one may delete backups. "
                + $"To enable them, run as root there: systemctl enable --now {ShellQuoting.Quote(timers)}";
        }
    }
}
