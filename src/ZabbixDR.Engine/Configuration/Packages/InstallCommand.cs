namespace ZabbixDR.Engine.Configuration.Packages;

/// <summary>
/// Writes one shell command that adds sources and installs packages. It fails without the old major version of Zabbix
/// or PostgreSQL. Any other package that the sources lack is named and skipped, so that it cannot stop a recovery.
/// </summary>
internal static class InstallCommand
{
    // Messages are broken at the width of the screen. A line that is broken there could not be pasted into a shell.
    private const int Width = 75;

    // A source that is gone must not stop the others. Files that a rebuild has restored stay as they are.
    private const string Update = "{ apt-get update || true; }";
    private const string Install =
        "DEBIAN_FRONTEND=noninteractive apt-get install -y --no-install-recommends -o Dpkg::Options::=--force-confold";

    private const string FindOffered =
        """offered=$(apt-cache -o APT::Cmd::Pattern-Only=true madison "$@" | awk '/Packages$/ { print $1 }')""";
    private const string NameSkipped = """printf '%s\n' "$@" | grep -vxF "$offered" | sed 's/^/No source offers /'""";

    private const string Release = """sh -c '. /etc/os-release; echo "$ID ${VERSION_ID%%.*}"'""";

    private const string Dnf =
        "dnf install -y --setopt=strict=0 --setopt=install_weak_deps=0 '--setopt=*.skip_if_unavailable=1'";

    public static string? Of(List<Package> packages, List<PackageSource> sources, string? release, string? uid = null)
    {
        if (packages.Count == 0)
        {
            return null;
        }

        // The sources of one release would damage a host of another.
        var system = ShellQuoting.Quote([SafeText.Of(release ?? "")]);
        var guard = $"{{ {Release} | grep -qxF {system} || ! echo This needs {system}.; }}";
        List<string> steps = sources.Count == 0 ? [] : [guard, .. sources.Select(source => source.Command())];
        var pinned = packages.ToLookup(one => one.Major is not null);
        if (packages[0].IsRpm)
        {
            var names = packages.Select(one => one.Major is null ? one.Name : $"{one.Name}-{one.Major}*");
            steps.Add($"{Dnf} {ShellQuoting.Quote(names)}");
            steps.AddRange(pinned[true].Any() ? [$"rpm -q {Names(pinned[true])}"] : []);
        }
        else
        {
            // A minimal host cannot verify the certificate of a source.
            var hasTls = sources.Exists(source => source.Content.Contains("https:", StringComparison.Ordinal));
            steps.InsertRange(Math.Min(1, steps.Count), hasTls ? [Update, "apt-get install -y ca-certificates"] : []);
            steps.AddRange(packages.SelectMany(one => one.Name.Split(':').Skip(1)).Distinct()
                .Select(architecture => $"dpkg --add-architecture {architecture}"));

            // Debian gives postgres the next free uid. With another one, it could not read its repository on a file
            // system. If the old uid is taken, the command that opens the repository names the remedy.
            var account = $"useradd -rU -u {uid} -d /var/lib/postgresql -s /bin/bash postgres";
            var needsAccount = uid is not null && packages.Exists(one => one.Name == "postgresql-common");
            steps.AddRange(needsAccount ? [$"{{ getent passwd postgres || {account} || true; }}"] : []);
            var exact = ShellQuoting.Quote(pinned[true].Select(one => $"{one.Name}={one.Major}*"));
            steps.AddRange(pinned[false].Any()
                ? [Update, $"set -- {Names(pinned[false])}", FindOffered, $"{Install} {exact} $offered", NameSkipped]
                : [Update, $"{Install} {exact}"]);
        }

        return string.Join(" &&\n", steps.Select(step => PaperLine.Command(step, Width)));
    }

    private static string Names(IEnumerable<Package> packages) => string.Join(' ', packages.Select(one => one.Name));
}
