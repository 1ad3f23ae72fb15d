using System.Globalization;
using ZabbixDR.Engine.Nodes;
using ZabbixDR.Engine.Topology;

namespace ZabbixDR.Engine.Lab.Tests.Zabbix;

/// <summary>
/// A PostgreSQL without Patroni and backups on a host of the lab, with a template database for each version of Zabbix.
/// Debian has the schema of 7.0. The later ones are that schema with the changes of upstream's database patches.
/// </summary>
public sealed class PlainPostgres(EngineLabFixture fixture) : IAsyncLifetime
{
    private const string Host = "pg-siteB";
    private const string Folder = "/var/tmp/plain-postgres";
    private const string Start =
        """
        rm -rf "$1" && install -d -o postgres "$1" && cd "$1"
        runuser -u postgres -- "$2/initdb" -N -A trust -E UTF8 --no-locale data >/dev/null
        runuser -u postgres -- "$2/pg_ctl" start -s -D data -l log \
            -o "-k $1 -p $3 -h '' -F -c shared_preload_libraries=timescaledb -c timescaledb.max_background_workers=0"
        sql() { psql -Xq -v ON_ERROR_STOP=1 -h "$1" -p "$3" -U "$4" "$5" >/dev/null; }
        echo 'CREATE ROLE zabbix LOGIN; CREATE DATABASE "7.0" OWNER zabbix' | sql "$@" postgres postgres
        zcat /usr/share/zabbix-server-pgsql/schema.sql.gz | sql "$@" zabbix 7.0
        """;

    private static readonly string[] s_versions = ["7.0", "7.2", "7.4", "8.0"];
    private int _databases;

    public IChangingNode Node { get; } = fixture.Changing(Host);

    private PostgresSettings Server { get; } =
        TopologyReader.Read(fixture.Lab.TopologyFile).Require().Postgres! with { SocketDirectory = Folder };

    public string Programs => fixture.Lab.HostPaths.PostgresPrograms;

    public async ValueTask InitializeAsync()
    {
        await fixture.ShellAsync(Host, Start, Folder, Programs, $"{Server.Port}");
        await QueryAsync("7.0", Script("sample.sql"));
        foreach (var (older, version) in s_versions.Zip(s_versions[1..]))
        {
            await CopyAsync(older, version);
            await QueryAsync(version, Script($"zabbix-{version}.sql"));
        }
    }

    // Each test leaves whole databases. On a disk that discards freed blocks, their removal can take minutes.
    public async ValueTask DisposeAsync()
    {
        var stop = $"cd / && runuser -u postgres -- {Programs}/pg_ctl stop -s -t 300 -m immediate -D $0/data; rm -r $0";
        await fixture.Lab.ExecCheckedAsync(Host, ["sh", "-ec", stop, Folder], TimeSpan.FromMinutes(10));
    }

    /// <summary>Copies a version's template, or another database.</summary>
    public async Task<PostgresSettings> CreateAsync(string template)
    {
        var name = $"test{++_databases}";
        await CopyAsync(template, name);
        return Server with { Database = name };
    }

    public async Task<string> QueryAsync(string database, string sql, string role = "zabbix")
    {
        string[] psql = ["psql", "-XAtq", "-v", "ON_ERROR_STOP=1", "-h", Folder, "-p", $"{Server.Port}", "-U", role];
        var said = await fixture.Lab.ExecCheckedAsync(Host, [.. psql, database], TimeSpan.FromMinutes(2), sql);
        return said.Output.Trim();
    }

    /// <summary>The number of messages in the server's log that begin with a text.</summary>
    public async Task<int> CountInLogAsync(string text) => int.Parse(
        await fixture.ShellAsync(Host, "grep -cF \"LOG:  $2\" \"$1/log\" || :", Folder, text),
        CultureInfo.InvariantCulture);

    private Task<string> CopyAsync(string template, string name) =>
        QueryAsync("postgres", $"CREATE DATABASE \"{name}\" TEMPLATE \"{template}\" OWNER zabbix", "postgres");

    public static string Script(string name)
    {
        using var reader = new StreamReader(typeof(PlainPostgres).Assembly.GetManifestResourceStream(name)!);
        return reader.ReadToEnd();
    }
}
