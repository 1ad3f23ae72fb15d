using ZabbixDR.Engine.Configuration.Archive;
using ZabbixDR.Engine.Configuration.Layout;

namespace ZabbixDR.Engine.Configuration.Packages;

/// <summary>The packages that a new host needs to replace an archived one, and their sources.</summary>
/// <param name="Old">The facts of the archived host; null if they are not known.</param>
/// <param name="Packages">The packages, including those that no source offers.</param>
/// <param name="Sources">The sources to add.</param>
internal sealed partial record PackageList(NodeFacts? Old, List<Package> Packages, List<PackageSource> Sources)
{
    /// <summary>The deployment's own packages and programs, each with its version.</summary>
    public IEnumerable<string> Versions => VersionsOf(Old);

    /// <summary>The names of the other packages.</summary>
    public IEnumerable<string> Others => Packages.Where(one => !one.IsOfDeployment).Select(one => one.Name);

    public List<Package> Local => Packages.FindAll(one => Old?.Origins?.Local.Contains(one.Name) is true);

    public string? PostgresUid { get; init; }

    /// <summary>Null if there is nothing to install.</summary>
    public string? Command =>
        InstallCommand.Of([.. Packages.Except(Local)], Sources, Old?.Origins?.Release, PostgresUid);

    /// <summary>What the operator must provide beside the command.</summary>
    public IEnumerable<string> Notes => new[]
    {
        Note("time zone", [Old?.TimeZone]),
        Note("locales", Old?.Locales, most: 10),
        Note("packages that no source offers", Local.Select(one => $"{one}")),
        Note("held packages", Package.In(Old?.Packages ?? []).IntersectBy(Old?.Origins?.Held ?? [], one => one.Name)
            .Select(one => $"{one}")),
        Note("sources that need their credentials", Sources.Where(one => one.HadLogin).Select(one => one.Path)),
        Old?.Origins is null && Packages.Count > 0 ? "package sources: not recorded, so add them first" : null,
    }.OfType<string>();

    /// <summary>The list for a node of an archive of any format.</summary>
    public static PackageList Of(ManifestNode? node)
    {
        var origins = node?.Facts?.Origins;
        var needs = HostNeed.Of(node);
        var used = needs.Select(need => need.Detail).ToHashSet();
        var packages = Package.In(node?.Facts?.Packages ?? []).Where(IsWanted);
        return new(node?.Facts, [.. packages], [.. origins?.Sources ?? []])
        {
            PostgresUid = needs.FirstOrDefault(need => need is { Kind: HostNeed.User, Name: "postgres" }
                && uint.TryParse(need.Detail, out _))?.Detail?.Trim(),
        };

        // Without the origins, only its name tells a library that another package brings along.
        bool IsWanted(Package one) => !one.IsOfMachine && (one.IsRpm || !NewestPostgres().IsMatch(one.Name))
            && (one.IsOfDeployment || OneOfSeveral().IsMatch(one.Name) || used.Contains($"package {one.Name}")
                || (origins?.Chosen.Contains(one.Name) ?? !Library().IsMatch(one.Name)));
    }

    /// <summary>The part that a host lacks. The old sources do not fit another release of the system.</summary>
    public PackageList MissingOn(NodeFacts now)
    {
        var installed = Package.In(now.Packages);
        var missing = Packages.ExceptBy(installed.Select(one => one.Name), one => one.Name)
            .Where(one => one.IsRpm == installed.FirstOrDefault()?.IsRpm);
        var sources = Sources.ExceptBy((now.Origins?.Sources ?? []).Select(one => one.Path), one => one.Path)
            .Where(_ => Old?.Origins?.Release == now.Origins?.Release);
        return this with { Packages = [.. missing], Sources = [.. sources] };
    }

    /// <summary>The versions, the time zone and the locales of the old host that a new one does not have.</summary>
    public IEnumerable<string> DifferencesOn(NodeFacts now, bool generatesLocales)
    {
        var zone = Old?.TimeZone?.Replace("Etc/UTC", "UTC", StringComparison.Ordinal);
        string?[] settings =
        [
            zone is null || now.TimeZone == zone || now.TimeZone == $"Etc/{zone}" || !SafeName.Is(zone, "/+")
                ? null
                : $"the time zone {zone} (jobs run at other times until you run: timedatectl set-timezone {zone})",
            generatesLocales ? null : Note("the locales", Old?.Locales?.Except(now.Locales ?? []), most: 10),
        ];
        return Versions.Except(VersionsOf(now)).Concat(settings.OfType<string>());
    }

    public DrNewHost For(string node) => new()
    {
        Node = node,
        OperatingSystem = Old is null ? null : SafeText.Of(Old.System),
        TimeZone = Old?.TimeZone is { } zone ? SafeText.Of(zone) : null,
        Packages = [.. Packages.Except(Local).Select(one => one.Name)],
        Command = Command,
        Notes = [.. Notes],
    };

    private static IEnumerable<string> VersionsOf(NodeFacts? facts) => Package.In(facts?.Packages ?? [])
        .Where(one => one.IsOfDeployment).Select(one => $"{one}").Concat((facts?.Programs ?? []).Select(SafeText.Of));

    private static string? Note(string title, IEnumerable<string?>? names, int most = 50) =>
        NameList.Of(names?.OfType<string>() ?? [], most) is [_, ..] list ? SafeText.Of($"{title}: {list}") : null;

    // On Debian, these depend on whichever major version the source has as its newest.
    [GeneratedRegex("^postgresql(-(all|client|contrib|doc|postgis.*|server-dev-all))?$")]
    private static partial Regex NewestPostgres();

    // A dependency may accept any web server, version of PHP or locale. The restored settings fit only the old ones.
    [GeneratedRegex(@"^(php|(nginx|apache2|httpd|haproxy|keepalived)$|libapache2-mod-|glibc-.*langpack)")]
    private static partial Regex OneOfSeveral();

    [GeneratedRegex(@"^lib(?!(nginx|pam|nss)-|.*-(perl|bin|utils|tools)$)|-libs$|^gcc-\d+-base")]
    private static partial Regex Library();
}
