namespace ZabbixDR.Engine.Configuration.Packages;

/// <summary>An installed package. The name has the architecture only if that is not the host's own.</summary>
internal sealed partial record Package(string Name, string Version, bool IsRpm)
{
    public bool IsOfDeployment => OfDeployment().IsMatch(Name);

    /// <summary>Whether it belongs to the hardware, the boot process or the network setup of one machine.</summary>
    public bool IsOfMachine => OfMachine().IsMatch(Name);

    /// <summary>How its version must begin to work with the restored database; null if any version does.</summary>
    public string? Major => Pinned().Match($"{Name} {Version}") is { Success: true } pin ? pin.Groups["v"].Value : null;

    /// <summary>Reads lines of name, version and architecture.</summary>
    public static List<Package> In(IEnumerable<string> lines)
    {
        var all = lines.Select(line => line.Split(' ')).Where(words => words.Length == 3).ToList();
        var native = all.Find(words => words[0] == "dpkg")?[2];
        var isRpm = all.Exists(words => words[2] is "noarch" or "x86_64" or "aarch64");
        return
        [
            .. all.Select(words => new Package(NameOf(words[0], words[2]), words[1], isRpm))
                .Where(package => SafeName.Is(package.Name, "+:")).DistinctBy(package => package.Name),
        ];

        string NameOf(string name, string architecture) => architecture switch
        {
            "i686" => $"{name}.i686",
            _ when isRpm || native is null || architecture == native || architecture == "all" => name,
            _ => $"{name}:{architecture}",
        };
    }

    public override string ToString() => SafeText.Of($"{Name} {Version}");

    // PGDG's extensions for RHEL end with the major version, such as pg_cron_16.
    [GeneratedRegex(@"^(etcd|patroni|postgresql|pgbackrest|pgbouncer|timescaledb|zabbix|\S+_\d\d$)")]
    private static partial Regex OfDeployment();

    // Other packages of PostgreSQL have the major version in their names. TimescaleDB loads the library of exactly the
    // version that the database has.
    [GeneratedRegex(
        @"^(zabbix(?!-cli)\S* (?<v>(\d+:)?\d+\.\d+\.)|postgresql(-\d+|\d*-server) (?<v>(\d+:)?\d+\.)"
        + @"|(timescaledb(-2-\S+|(-tsl)?_\d+)|postgresql-\d+-timescaledb) (?<v>(\d+:)?\d+\.\d+\.\d+))")]
    private static partial Regex Pinned();

    [GeneratedRegex(
        @"^(linux-(image|headers|modules|generic|virtual|kbuild|tools|aws|azure|gcp|kvm|oracle)|kernel|kmod-|grub|shim"
        + @"|(proxmox|pve)-kernel|systemd-(boot|resolved)|efi|mokutil|os-prober|initramfs|dracut|microcode|fwupd"
        + @"|cloud-(init|guest|initramfs|utils)|open-vm-tools|qemu-guest|hyperv|virtualbox|xe-guest|wa(linux)?agent"
        + @"|WALinux|google-(compute|guest|osconfig)|amazon-(ec2|ssm)|ifupdown|netplan|network-?[mM]anager|Network"
        + @"|resolvconf|mdadm|multipath-tools|nvidia|gpg-pubkey)|firmware|-(microcode|dkms)$")]
    private static partial Regex OfMachine();
}
