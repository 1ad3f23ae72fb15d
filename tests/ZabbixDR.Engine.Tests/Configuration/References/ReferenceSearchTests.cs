using ZabbixDR.Engine.Configuration;
using ZabbixDR.Engine.Configuration.Archive;
using ZabbixDR.Engine.Configuration.References;
using ZabbixDR.Engine.Recovery.Steps.Configuration;

namespace ZabbixDR.Engine.Tests.Configuration.References;

public sealed class ReferenceSearchTests
{
    [RootFact]
    public async Task The_key_beside_a_CA_certificate_is_archived_only_with_encryption_and_else_named()
    {
        await using var here = new LocalConfiguration("/var/cache");
        var (authority, server) = (here.Write("../tls/ca.key", "x"), here.Write("../tls/server.key", "x"));
        (authority, server) = (Path.GetFullPath(authority), Path.GetFullPath(server));
        var tls = Path.GetDirectoryName(authority);
        here.Write("../tls/ca.crt", "x");
        here.Write("../tls/server.crt", "x");
        here.Write("patroni.yml", $"cafile: {tls}/ca.crt\ncertfile: {tls}/server.crt\nkeyfile: {server}\n");
        var source = ConfigurationSource.Of(here.Nodes.Get("pg-a"), here.Topology, includeHostKeys: false);
        var unencrypted = here.Topology with { Configuration = here.Topology.Configuration! with { Key = null } };

        var withKey = await new ReferenceSearch(source, here.Topology).RunAsync(default);
        var without = await new ReferenceSearch(source, unencrypted).RunAsync(default);

        Assert.Contains(withKey.Paths, path => path.Path == authority);
        Assert.Empty(withKey.KeysLeftOut!);
        Assert.DoesNotContain(without.Paths, path => path.Path == authority);
        Assert.Contains(without.Paths, path => path.Path == server);
        Assert.Equal([authority], without.KeysLeftOut);
    }

    // Each line is printed after the path of its file, so these few megabytes would exceed the limit of an output.
    [RootFact]
    public async Task Exported_templates_and_encoded_data_beside_the_configuration_do_not_fail_the_search()
    {
        await using var here = new LocalConfiguration("/var/cache");
        var home = Path.GetDirectoryName(here.Folder)!;
        here.Write("patroni.yml", $"config_dir: {home}/conf\n");
        string[] data = ["</a>\n", "a/b\n", "a://b\n"];
        foreach (var (at, line) in data.Index())
        {
            here.Write(
                $"../conf/{new string('x', 240)}/{new string('x', 240)}{at}",
                string.Concat(Enumerable.Repeat(line, 150_000)));
        }

        string[] before = ["", "\t", "a=-", "a:", "a,", "a;", "a'", "a\"", "(", "[", "a <", "a|", "a&", "`"];
        var named = before.Select((_, at) => here.Write($"{home}/named/{at}.conf", "x")).ToList();
        here.Write("../conf/own.conf", string.Join('\n', before.Zip(named, string.Concat)));
        var source = ConfigurationSource.Of(here.Nodes.Get("pg-a"), here.Topology, includeHostKeys: false);

        var found = await new ReferenceSearch(source, here.Topology).RunAsync(default);

        Assert.Empty(named.Except(found.Paths.Select(path => path.Path)));
    }

    [RootFact]
    public async Task What_the_configuration_names_is_archived_and_may_be_restored_but_no_data_or_log()
    {
        // References to /tmp are not followed.
        await using var here = new LocalConfiguration("/var/cache");
        var home = Path.GetDirectoryName(here.Folder)!;
        here.Write("patroni.yml", $"""
            restapi:
              certfile: {home}/live/rest.crt
              cafile: /etc/passwd
            postgresql:
              data_dir: {home}/pg/data
              config_dir: {home}/conf
              callbacks:
                on_start: {home}/bin/start.sh
            """);
        Directory.CreateDirectory($"{home}/live");
        File.CreateSymbolicLink($"{home}/live/rest.crt", here.Write($"{home}/issued/1.crt", "x"));
        here.Write("../bin/start.sh", $". {home}/bin/vip.env\ncat {home}/state/count >>{home}/logs/start\n");
        here.Write("../bin/vip.env", $"AGAIN={home}/bin/start.sh; . {here.Write($"{home}/bin/shared", "A=1")}");
        here.Write("../state/count", "1");
        here.Write("../logs/start", "x");
        here.Write("../conf/postgresql.base.conf", "shared_preload_libraries = 'old'");
        here.Write("../conf/postgresql.conf", "shared_preload_libraries = 'timescaledb, $libdir/pg_cron'");
        here.Write("../pg/data/postgresql.auto.conf", "include 'own.conf'");
        here.Write("../pg/data/own.conf", $"ssl_key_file = '{here.Write($"{home}/pg/our key", "x")}'");

        var archive = await here.BackUpAsync("pg-a");

        var node = (await here.Archives.ReadManifestAsync(archive, default)).Find("pg-a")!;
        var files = node.Entries.Where(entry => entry.Type != ManifestEntryType.Directory).Select(entry => entry.Path);
        Assert.Equal(
            [
                "bin/shared", "bin/start.sh", "bin/vip.env", "conf/postgresql.base.conf", "conf/postgresql.conf",
                "etc/patroni.yml", "issued/1.crt", "live/rest.crt", "pg/our key",
            ],
            Below(files));
        Assert.DoesNotContain("/etc/passwd", files);
        Assert.Contains(node.Layout!.Needs, need => need.Name == $"{home}/state/count");
        Assert.Equal(["bin", "issued", "live", "logs", "pg", "pg/data", "state"], Below(node.Layout!.Paths));
        Assert.Equal(["timescaledb", "pg_cron"], node.References!.Libraries);
        var obstacle = RestorablePaths.ObstacleOn(here.Nodes.Get("pg-a"), here.Topology, node);
        Assert.All(files, path => Assert.Null(obstacle(path)));

        NeededFolder ofStaff = new($"{home}/bin", "root", "staff", "2775");
        var shared = node with { References = node.References with { Folders = [ofStaff] } };
        Assert.False(RestorablePaths.Covers(here.Topology, here.Nodes.All[0], shared)($"{home}/bin/vip.env"));
        Assert.Contains($"{home}/etc/patroni.yml", node.References.WithOrigins([$"{home}/bin/vip.env"]));

        here.Write("../issued/1.crt", "renewed");
        here.Write("../conf/postgresql.conf", "primary_conninfo = 'host=b'");
        here.Write("../conf/postgresql.conf.backup", "primary_conninfo = 'host=a'");
        var found = await here.Comparison.WithArchiveAsync(archive, null, [here.Nodes.Get("pg-a")], 1, default);
        Assert.Equal(["issued/1.crt"], Below(found.Differences.Select(one => one.Path)));

        IEnumerable<string> Below(IEnumerable<string> paths) =>
            paths.Where(path => path.StartsWith(home + "/", StringComparison.Ordinal))
                .Select(path => path[(home.Length + 1)..]).Order(StringComparer.Ordinal);
    }
}
