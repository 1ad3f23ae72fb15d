using System.Text;
using ZabbixDR.Engine.Configuration.Archive;
using ZabbixDR.Engine.Configuration.Packages;
using ZabbixDR.Engine.Nodes;
using ZabbixDR.Engine.Nodes.Files;
using ZabbixDR.Engine.Tests.Nodes;

namespace ZabbixDR.Engine.Tests.Configuration.Packages;

/// <summary>The real package managers work on private roots here. apt only simulates an installation.</summary>
public sealed class PackageListTests : IDisposable
{
    // Name and version, how the old host got it, and further fields.
    private static readonly string[] s_old =
    [
        "dpkg 1.22|manual|Essential: yes",
        "libc6 2.41|manual|Section: libs",
        "zabbix-server-pgsql 1:7.0.3-1|manual|Depends: libc6 (>= 2), fping:any|Recommends: snmpd",
        "zabbix-frontend-php 1:7.0.3-1|held|Depends: apache2 | nginx, php-mysql | php-pgsql",
        "postgresql 17|manual|Depends: postgresql-17",
        "postgresql-17 17.2-1|auto",
        "nginx 1.26|auto",
        "php-pgsql 8.4|auto",
        "fping 5.1|auto|Multi-Arch: allowed",
        "snmpd 5.9|auto",
        "ruby 3|auto|Depends: rake",
        "rake 13|auto|Depends: ruby",
        "g++ 14|manual",
        "linux-image-amd64 6.12|manual|Depends: linux-base",
        "linux-base 4|auto",
        "grub-pc 2.12|manual",
        "firmware-bnx2 1|manual",
        "libicu72 72|auto|Section: libs",
        "powershell 7.4|manual",
    ];

    private static readonly string[] s_newer =
    [
        "zabbix-server-pgsql 1:7.4.1-1|", "zabbix-frontend-php 1:7.4.1-1|", "postgresql 18||Depends: postgresql-18",
        "postgresql-18 18.0-1|", "apache2 2.4|", "php-mysql 8.4|",
    ];

    private readonly string _root = Directory.CreateTempSubdirectory("zabbixdr-apt").FullName;

    public void Dispose() => Directory.Delete(_root, recursive: true);

    [ProgramFact("apt-get", "apt")]
    public async Task The_command_brings_back_the_choices_of_the_old_host_and_not_its_hardware()
    {
        var list = await ListAsync();

        var (exitCode, output) = await InstallAsync(list, without: "snmpd ");

        Assert.True(exitCode == 0, output);
        Assert.Equal(
            "fping 5.1, g++ 14, libc6 2.41, nginx 1.26, php-pgsql 8.4, postgresql-17 17.2-1, rake 13, ruby 3, "
                + "zabbix-frontend-php 1:7.0.3-1, zabbix-server-pgsql 1:7.0.3-1",
            string.Join(", ", output.Split('\n').Select(line => line.Split(' ')).Where(words => words[0] == "Inst")
                .Select(words => $"{words[1]} {words[2][1..]}").Order(StringComparer.Ordinal)));
        Assert.Equal(["No source offers snmpd"], output.Split('\n').Where(line => line.Contains("offers",
            StringComparison.Ordinal)));
        Assert.Equal(
            ["packages that no source offers: powershell 7.4", "held packages: zabbix-frontend-php 1:7.0.3-1"],
            list.Notes);
        Assert.Equal(
            ["/etc/apt/sources.list", "/etc/apt/sources.list.d/a b.sources", "/usr/share/vendor.gpg"],
            list.Sources.Select(source => source.Path));
    }

    [ProgramFact("apt-get", "apt")]
    public async Task The_command_fails_rather_than_install_another_major_version_of_Zabbix()
    {
        var (exitCode, output) = await InstallAsync(await ListAsync(), without: "zabbix-server-pgsql 1:7.0");

        Assert.Equal(100, exitCode);
        Assert.DoesNotContain("Inst ", output, StringComparison.Ordinal);
    }

    [ProgramFact("createrepo_c", "createrepo-c, dnf and rpm")]
    public async Task The_dnf_command_brings_back_the_choices_of_the_old_host_or_fails_without_its_Zabbix()
    {
        Write("old/etc/yum.repos.d/z.repo", $"[z]\nbaseurl=file://{_root}/source\ngpgcheck=0\nmetadata_expire=0\n");
        var tools = $$"""
            cd {{_root}}
            dnf() { command dnf --installroot="$PWD/$host" --releasever=9 "$@"; }
            rpm() { command rpm --root "$PWD/$host" "$@"; }
            build() {
                printf '%s\n' "Name: $1" "Version: $2" Release:1 Summary:x License:x BuildArch:noarch "$3" \
                    %description %files >spec
                rpmbuild --quiet -bb -D "_topdir $PWD/build" -D "_rpmdir $PWD/source" spec
            }
            installed() { rpm -qa --qf 'package %{NAME} %{EVR} %{ARCH}\n' | sort; }
            new() { host=$1; createrepo_c -q source; mkdir -p $1/etc; cp -r old/etc/yum.repos.d $1/etc; }

            """;
        var (_, output) = await RunAsync(tools + $$"""
            build zabbix-server-pgsql 7.0.3 'Requires: fping'; build nginx 1 'Recommends: logrotate'
            for name in fping logrotate kernel-core gone powershell; do build $name 1; done
            mv source/noarch/powershell* .; createrepo_c -q source; host=old
            dnf -qy install zabbix-server-pgsql nginx kernel-core gone ./powershell*
            installed; rm source/noarch/gone*; build zabbix-server-pgsql 7.4.1
            set -- "$PWD/old"; dnf() { command dnf --releasever=9 "$@"; }
            {{NodeScript.Read("package-origins.sh")}}
            """);
        var facts = Facts([.. Installed(output)]);
        var list = ListOf(facts with { Origins = PackageOrigins.Parse(output.Split('\n'), facts.Packages) });
        var command = (list with { Sources = [] }).Command;

        var whole = await RunAsync($"{tools}new a\n{command} && installed");
        var without = await RunAsync($"{tools}rm source/noarch/*-7.0.3*; new b\n{command}");

        Assert.Equal(
            ["fping 1-1 noarch", "logrotate 1-1 noarch", "nginx 1-1 noarch", "zabbix-server-pgsql 7.0.3-1 noarch"],
            Installed(whole.Output));
        Assert.Contains("No match for argument: gone", whole.Output, StringComparison.Ordinal);
        Assert.Equal(["packages that no source offers: powershell 1-1"], list.Notes);
        Assert.Equal("/etc/yum.repos.d/z.repo", Assert.Single(list.Sources).Path);
        Assert.Equal(1, without.ExitCode);

        static IEnumerable<string> Installed(string text) =>
            text.Split('\n').Select(line => line.Split(' ', 2)).Where(words => words[0] == "package")
                .Select(words => words[1]);
    }

    [Theory]
    [InlineData("a.list", "# me:SECRET\ndeb https://me:SEC@RET@h/x y z # SECRET\n", "deb https://h/x y z")]
    [InlineData("a.list", "deb cdrom:[D]/ y\ndeb https://h/SECRET1234567890/x y\n", "deb https://h/REMOVED/x y")]
    [InlineData("a.sources", "URIs: https://SECRET:@h\n\nURIs: http://i\n", "URIs: https://h\n\nURIs: http://i")]
    [InlineData("a.repo", "[a]\nbaseurl=http://h?a=1&token=SECRET\n", "[a]\nbaseurl=http://h?a=1&token=REMOVED")]
    [InlineData("a.repo", "[a]\nenabled=0\n\n[b]\npassword = SECRET\nenabled=1\n[c]\nenabled = 0", "[b]\nenabled=1")]
    public void A_source_is_recorded_without_its_credentials(string name, string text, string expected)
    {
        var source = Source($"/etc/{name}", Encoding.UTF8.GetBytes(text));

        Assert.Equal((expected, true), (source.Content, source.HadLogin));
    }

    [Fact]
    public async Task Sources_and_keys_are_written_as_they_were_but_not_on_another_release()
    {
        var key = Enumerable.Range(0, 900).Select(number => (byte)number).ToArray();
        var text = $"deb [signed-by=/k] http://h/it's/$(id)/ä/{new string('x', 90)}-1 y z\n";
        List<PackageSource> sources =
            [Source($"{_root}/new/it's.list", Encoding.UTF8.GetBytes(text)), Source($"{_root}/new/k.gpg", key)];
        var (_, release) = await RunAsync(". /etc/os-release; printf %s \"$ID ${VERSION_ID%%.*}\"");
        string Writing(string system) =>
            InstallCommand.Of([new("x", "1", IsRpm: true)], sources, system)!.Split(" &&\ndnf ")[0];

        Assert.Equal((1, "This needs other 1.\n"), await RunAsync(Writing("other 1")));
        Assert.False(Directory.Exists($"{_root}/new"));
        Assert.Equal((0, ""), await RunAsync(Writing(release)));
        Assert.Equal(text, await File.ReadAllTextAsync($"{_root}/new/it's.list"));
        Assert.Equal(key, await File.ReadAllBytesAsync($"{_root}/new/k.gpg"));
        Assert.All(Writing(release).Split('\n'), line => Assert.InRange(line.Length, 1, 79));
    }

    [Fact]
    public async Task A_load_balancer_without_roles_gets_HAProxy_from_an_archive_of_format_3()
    {
        var path = Path.Combine(AppContext.BaseDirectory, "Configuration", "Archive", "Recorded", "manifest-3.json");
        var manifest = await ManifestJson.ReadAsync(new MemoryStream(await File.ReadAllBytesAsync(path)), default);

        var host = PackageList.Of(manifest.Nodes[0]).For("lb");

        Assert.Equal(["haproxy", "keepalived"], host.Packages);
        Assert.Equal(["package sources: not recorded, so add them first"], host.Notes);
    }

    [Theory]
    [InlineData("dpkg 1 amd64,libc6 2 amd64,libsnmp-perl 5 amd64,tool 1 i386", "dpkg libsnmp-perl tool:i386")]
    [InlineData("kernel-core 5 x86_64,openssl-libs 3 x86_64,httpd 2 x86_64,tool 1 i686", "httpd tool.i686")]
    public void An_older_archive_gives_all_packages_but_libraries_and_hardware(string installed, string expected) =>
        Assert.Equal(expected.Split(' '), ListOf(Facts(installed.Split(','))).For("any").Packages);

    [Fact]
    public void The_web_server_and_the_locales_are_listed_although_dnf_has_chosen_them()
    {
        var facts = Facts("nginx 1 x86_64", "php-fpm 8 x86_64", "glibc-langpack-de 2 x86_64", "fping 5 x86_64");

        var list = ListOf(facts with { Origins = new("rocky 9", Chosen: [], [], [], []) });

        Assert.Equal(["nginx", "php-fpm", "glibc-langpack-de"], list.For("any").Packages);
    }

    [Fact]
    public void The_user_postgres_gets_its_old_uid_before_the_package_chooses_one()
    {
        var old = ListOf(Facts("postgresql-common 278 all", "msmtp 1 amd64")) with { PostgresUid = "107" };

        Assert.Matches("(?s)useradd -rU -u 107 .*apt-get install", old.MissingOn(Facts("dpkg 1 amd64")).Command);
        Assert.DoesNotContain(
            "useradd", old.MissingOn(Facts("postgresql-common 278 all")).Command, StringComparison.Ordinal);
    }

    [Fact]
    public void Only_what_a_new_host_lacks_is_reported()
    {
        var old = ListOf(Facts("nginx 1 amd64", "msmtp 1 amd64") with
        {
            TimeZone = "Europe/Berlin",
            Locales = ["de_DE.utf8", "en_US.utf8"],
        });
        var now = Facts("nginx 2 amd64") with { TimeZone = "Etc/UTC", Locales = ["en_US.utf8"] };

        Assert.Equal("msmtp", Assert.Single(old.MissingOn(now).Packages).Name);
        Assert.Null(old.MissingOn(old.Old!).Command);
        Assert.Null(old.MissingOn(Facts("nginx 1 x86_64")).Command);
        Assert.Collection(
            old.DifferencesOn(now, generatesLocales: false),
            zone => Assert.Contains("timedatectl set-timezone Europe/Berlin", zone, StringComparison.Ordinal),
            locales => Assert.Equal("the locales: de_DE.utf8", locales));
        Assert.Empty(ListOf(now).DifferencesOn(now with { TimeZone = "UTC" }, generatesLocales: false));
    }

    private static NodeFacts Facts(params string[] packages) => new("any", "Linux", [], packages, [], []);

    private static PackageList ListOf(NodeFacts facts) =>
        PackageList.Of(new ManifestNode("any", "A", [], true, [], [], [], []) { Facts = facts });

    private static PackageSource Source(string path, byte[] content) =>
        PackageSource.Parse($"{Convert.ToBase64String(content)} {path}");

    private static string Stanzas(IEnumerable<string> packages, Func<string, string> more) => string.Concat(
        from package in packages
        let parts = package.Replace(" | ", "/", StringComparison.Ordinal).Split('|')
        let fields = string.Concat(parts.Skip(2).Select(field => $"{field.Replace('/', '|')}\n"))
        select $"Package: {parts[0].Replace(" ", "\nVersion: ", StringComparison.Ordinal)}\nArchitecture: all\n"
            + $"Maintainer: x\nDescription: x\n{fields}{more(parts[1])}\n\n");

    private async Task<PackageList> ListAsync()
    {
        Write("apt.conf", $"Dir \"{_root}\"; APT::Get::Simulate true; APT::Sandbox::User root;");
        Write("etc/apt/sources.list", $"deb [trusted=yes] file:{_root}/source ./\n");
        Write("etc/apt/sources.list.d/a b.sources", "Enabled: no\nTypes: deb\nSigned-By: /usr/share/vendor.gpg\n");
        Write("usr/share/vendor.gpg", "key");
        Write("var/lib/apt/lists/partial/.keep", "");
        var status = Stanzas(s_old, how => $"Status: {(how == "held" ? "hold" : "install")} ok installed");
        Write("var/lib/dpkg/status", status);
        Write("var/lib/apt/extended_states", Stanzas(s_old, how => $"Auto-Installed: {(how == "auto" ? 1 : 0)}"));
        Offer(without: "none");
        var script = NodeScript.Read("package-origins.sh");
        var (_, output) = await RunAsync($"apt-get -qq update; set -- {_root}\n{script}");
        var facts = Facts([.. s_old.Select(package => $"{package.Split('|')[0]} all")]);
        return ListOf(facts with { Origins = PackageOrigins.Parse(output.Split('\n'), facts.Packages) });
    }

    private Task<(int ExitCode, string Output)> InstallAsync(PackageList list, string without)
    {
        Write("var/lib/dpkg/status", "");
        Offer(without);

        // The paths of the sources are those of this machine.
        return RunAsync($"rm {_root}/var/lib/apt/lists/*Packages*\n{(list with { Sources = [] }).Command}");
    }

    private void Offer(string without) => Write("source/Packages", Stanzas(
        s_old[1..^2].Concat(s_newer).Where(package => !package.StartsWith(without, StringComparison.Ordinal)),
        _ => "Filename: x.deb\nSize: 1"));

    private async Task<(int ExitCode, string Output)> RunAsync(string script)
    {
        var variables = $"exec 2>&1; export LC_ALL=C APT_CONFIG={_root}/apt.conf DPKG_ADMINDIR={_root}/var/lib/dpkg";
        var command = new ObservingCommand("sh", "-c", $"{variables}\n{script}") { AcceptedExitCodes = [0, 1, 100] };
        var result = await LocalNode.Here().RunAsync(command, CancellationToken.None);
        return (result.ExitCode, result.Output);
    }

    private void Write(string path, string text)
    {
        Directory.CreateDirectory(Path.GetDirectoryName($"{_root}/{path}")!);
        File.WriteAllText($"{_root}/{path}", text);
    }
}
