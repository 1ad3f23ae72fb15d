using ZabbixDR.Engine.Configuration.Archive;
using ZabbixDR.Engine.Configuration.Paths;

namespace ZabbixDR.Engine.Recovery.Steps.Hosts;

/// <summary>The units that were enabled on a lost host, beside those of its roles.</summary>
/// <param name="Own">The mounts that the administrator had written, and the module's timers.</param>
/// <param name="Services">The services whose settings the archive has, in the order in which they start.</param>
/// <param name="Others">The system's, other timers, and those whose settings the archive lacks.</param>
internal sealed record OldUnits(IReadOnlyList<string> Own, IReadOnlyList<string> Services, IReadOnlyList<string> Others)
{
    // Mail servers and certificate renewal. Only an archive with configuration.hostFiles has all their settings.
    private static readonly AuxiliaryService[] s_ofNeeds =
    [
        new("postfix.service", "/etc/postfix"),
        new("exim*.service", "/etc/exim*"),
        new("sendmail.service", "/etc/mail"),
        new("nullmailer.service", "/etc/nullmailer"),
        new("certbot*.timer", "/etc/letsencrypt"),
    ];

    /// <summary>Sorts the units of an archived node.</summary>
    /// <param name="old">The node in its archive.</param>
    /// <param name="ofRoles">The units of its roles.</param>
    public static OldUnits Of(ManifestNode? old, IEnumerable<string> ofRoles, DrTopology topology)
    {
        // A template has no state of its own.
        var enabled = (old?.Facts?.EnabledUnits ?? []).Select(unit => unit.Trim()).Except(ofRoles)
            .Where(unit => SafeName.Is(unit, @"\:@") && !unit.Contains("@.", StringComparison.Ordinal)).ToList();

        // A job that expires or mirrors backups could destroy them while the host is still empty.
        var written = enabled.Where(unit => IsWritten(old, unit))
            .Where(unit => UnixPath.Extension(unit) != ".timer"
                || unit.StartsWith("zabbixdr", StringComparison.Ordinal))
            .ToLookup(unit => UnixPath.Extension(unit) == ".service");
        var companions =
            from service in AuxiliaryService.Of(topology)
            from unit in enabled.Where(service.Is)
            where service.Settings is null || Has(old, service.Settings) || old?.References is not null
            select unit;
        var named = (old?.References?.Paths ?? []).Select(path => path.Path).ToList();
        var ofNeeds =
            from service in s_ofNeeds
            where named.Exists(new PathPatterns([service.Settings!]).Include)
            from unit in enabled.Where(service.Is)
            select unit;
        var services = companions.Union(ofNeeds.Where(_ => old?.Others is not null)).Union(written[true]).ToList();
        return new OldUnits([.. written[false]], services, [.. enabled.Except(written[false]).Except(services)]);
    }

    /// <summary>Whether the archive has the file of a unit.</summary>
    public static bool IsWritten(ManifestNode? old, string unit) =>
        new[] { unit, AuxiliaryService.FileOf(unit) }
            .Any(name => Has(old, $"/etc/systemd/system/{name}") || Has(old, $"/usr/lib/systemd/system/{name}"));

    private static bool Has(ManifestNode? old, string path) => old?.Entries.Any(entry => entry.Path == path) is true;
}
