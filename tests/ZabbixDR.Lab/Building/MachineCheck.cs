using System.Runtime.InteropServices;
using static System.FormattableString;

namespace ZabbixDR.Lab;

/// <summary>Whether this machine can run a lab. The commands ask before they build or change anything.</summary>
internal sealed record MachineCheck(
    bool IsLinux, Architecture Processor, Distribution Distribution, bool HasApt, bool IsRoot, long Capabilities)
{
    // CAP_NET_ADMIN and CAP_SYS_ADMIN of linux/capability.h. Root lacks them in an ordinary container.
    private const long NeededCapabilities = (1 << 12) | (1 << 21);

    private const long Gigabyte = 1_000_000_000;
    private const long BytesOfRunningLab = Gigabyte;
    private const long BytesOfTreeAndSavedState = 2 * Gigabyte;

    private const string Package = "  dotnet build src/ZabbixDR -t:Package                       the module";
    private const string UnitTests = "  dotnet run --project tests/ZabbixDR.Lab -- test            the quick tests";

    public static MachineCheck Here => new(
        OperatingSystem.IsLinux(),
        RuntimeInformation.OSArchitecture,
        Distribution.Here,
        Prerequisites.FindOnPath("apt-get") is not null,
        Environment.IsPrivilegedProcess,
        OperatingSystem.IsLinux() ? ReadCapabilities() : 0);

    public void RequireLinux()
    {
        if (!IsLinux) Refuse(["The lab and the tests need Linux. Use a virtual machine with Debian 12."]);
    }

    public void RequireLabSupport()
    {
        RequireLinux();
        List<string> missing = [];
        if (Processor != Architecture.X64) missing.Add($"The lab needs an x86-64 processor. This one is {Processor}.");
        if (!HasApt || Distribution.IsTooOld)
            missing.Add("The lab needs the apt of Debian 12, Ubuntu 24.04 or later. "
                + $"This is {Distribution.Id} {Distribution.Version}.");
        if (!IsRoot)
            missing.Add("The lab needs root, to create namespaces, mounts and cgroups. Run the command with sudo.");
        else if ((Capabilities & NeededCapabilities) != NeededCapabilities)
            missing.Add("Root lacks CAP_SYS_ADMIN or CAP_NET_ADMIN, as in a container. Use a virtual machine.");
        if (missing.Count > 0) Refuse(missing);
    }

    /// <summary>The hosts write to overlays. The kernel refuses an upper layer on these file systems.</summary>
    public void RequireOverlaySupport(string fileSystem)
    {
        if (fileSystem is not ("overlay" or "overlayfs" or "9p" or "v9fs" or "nfs" or "nfs4")) return;
        Refuse(
        [
            $"The lab cannot keep its hosts in {LabHome.Root}: its file system is {fileSystem}.",
            "Set ZABBIXDR_LAB_HOME to a new folder on ext4 or XFS, or use a virtual machine.",
        ]);
    }

    public void RequireDiskSpace(params IReadOnlyList<LabPlan> labs)
    {
        LabHome.RequireDedicated(LabHome.Root);
        var folder = new DirectoryInfo(LabHome.Root);
        while (!folder.Exists) folder = folder.Parent!;
        var unsaved = labs.Select(LabHome.Saved).Distinct().Count(saved => !Directory.Exists(saved));
        var needed = (labs.Count * BytesOfRunningLab) + (unsaved * BytesOfTreeAndSavedState);
        var drive = new DriveInfo(folder.FullName);
        RequireOverlaySupport(drive.DriveFormat);
        var free = drive.AvailableFreeSpace;
        if (free >= needed) return;
        Refuse(
        [
            Invariant($"The lab needs at least {needed / Gigabyte} GB in {LabHome.Root}. ")
                + Invariant($"Only {(double)free / Gigabyte:0.0} GB are free."),
            "Free some space, or set ZABBIXDR_LAB_HOME to a new folder on another disk.",
        ]);
    }

    private static long ReadCapabilities()
    {
        const string Key = "CapEff:";
        var line = File.ReadLines("/proc/self/status").First(one => one.StartsWith(Key, StringComparison.Ordinal));
        return Convert.ToInt64(line[Key.Length..].Trim(), 16);
    }

    private void Refuse(List<string> reasons) => throw new LabException(
        $"this command cannot run here. Nothing was changed.\n  {string.Join("\n  ", reasons)}\n"
            + $"Without a lab, you can have:\n{Package}{(IsLinux ? "\n" + UnitTests : "")}");
}
