using ZabbixDR.Engine.Configuration.Paths;

namespace ZabbixDR.Engine.Recovery.Steps.Configuration;

/// <summary>Restored files that the system reads only at a boot, or when a program is run.</summary>
/// <param name="Kind">The kind of the files.</param>
/// <param name="Items">The files; for a firewall, its unit.</param>
internal sealed record SystemSetting(SystemSettingKind Kind, IReadOnlyList<string> Items)
{
    private static readonly (SystemSettingKind Kind, PathPatterns Files)[] s_files =
    [
        (SystemSettingKind.KernelModules, new(["/etc/modules", "/etc/modules-load.d/*.conf"])),
        (SystemSettingKind.DeviceRules, new(["/etc/udev/rules.d/*.rules"])),
        (SystemSettingKind.KernelSettings, new(["/etc/sysctl.conf", "/etc/sysctl.d/*.conf"])),
        (SystemSettingKind.TemporaryFiles, new(["/etc/tmpfiles.d/*.conf"])),
        (SystemSettingKind.Certificates,
            new(["/usr/local/share/ca-certificates/*", "/etc/pki/ca-trust/source/anchors/*"])),
        (SystemSettingKind.Locales, new(["/etc/locale.gen"])),
    ];

    /// <summary>Whether it can keep this machine from connecting to the node.</summary>
    public bool CanLockOut => Kind is SystemSettingKind.Firewall or SystemSettingKind.KernelSettings;

    public string Name => Kind switch
    {
        SystemSettingKind.KernelModules => "kernel modules",
        SystemSettingKind.DeviceRules => "udev rules",
        SystemSettingKind.Firewall => "firewall",
        SystemSettingKind.KernelSettings => "kernel settings",
        SystemSettingKind.TemporaryFiles => "tmpfiles",
        SystemSettingKind.Certificates => "CA certificates",
        _ => "locales",
    };

    /// <summary>What apply-settings.sh runs for it, as a user would type it.</summary>
    public string Command => Kind switch
    {
        SystemSettingKind.KernelModules => $"modprobe --all (the modules in {string.Join(", ", Items)})",
        SystemSettingKind.DeviceRules => "udevadm control --reload && udevadm trigger --subsystem-nomatch=net",
        SystemSettingKind.Firewall => $"systemctl restart {Items[0]} && systemctl enable {Items[0]}",
        SystemSettingKind.KernelSettings => "sysctl --system",
        SystemSettingKind.TemporaryFiles => $"systemd-tmpfiles --create {string.Join(' ', Items)}",
        SystemSettingKind.Certificates => Items[0].StartsWith("/etc/pki/", StringComparison.Ordinal)
            ? "update-ca-trust extract"
            : "update-ca-certificates",
        _ => "locale-gen --keep-existing",
    };

    /// <summary>The settings among some files and units, in the order in which they are applied.</summary>
    public static IReadOnlyList<SystemSetting> Of(IEnumerable<string> paths, IEnumerable<string>? units = null)
    {
        var files = s_files.Select(kind => new SystemSetting(kind.Kind, [.. paths.Where(kind.Files.Include)]));
        var firewalls = (units ?? []).Where(AuxiliaryService.IsFirewall)
            .Select(unit => new SystemSetting(SystemSettingKind.Firewall, [unit]));
        return [.. files.Where(setting => setting.Items.Count > 0).Concat(firewalls).OrderBy(setting => setting.Kind)];
    }
}

/// <summary>
/// The kinds in the order in which they are applied. Modules come first, and a firewall loads some: each brings its own
/// kernel settings.
/// </summary>
internal enum SystemSettingKind
{
    KernelModules,
    DeviceRules,
    Firewall,
    KernelSettings,
    TemporaryFiles,
    Certificates,
    Locales,
}
