using System.Security.Cryptography;
using System.Text;
using ZabbixDR.Engine.Checks.Trials;
using ZabbixDR.Engine.Postgres;

namespace ZabbixDR.Engine.Tests.Checks.Trials;

public sealed class PoolerTests
{
    // Both are of the user zabbix with the password pw.
    private const string Md5 = "md5810fbf2fc44bf43f46539bbd74d04c15";
    private const string Scram =
        "SCRAM-SHA-256$4096:MDEyMzQ1Njc4OWFiY2RlZg==$5ZYEbgx2oIM3fZnh8TduMjqml9cWqbXQbEZWmn915Ik="
        + ":6sv9J26dRZ6UzzzrfUNYjbMnEf5W9S+QtAvKkuddjcI=";

    private const string Rules = "local all postgres peer\nhost all all 10.0.0.0/8 scram-sha-256 # clients";

    [Theory]
    [InlineData("hba", Scram, Scram, "pw")]
    [InlineData("md5", Md5, Md5, "pw")]
    [InlineData("trust", "stored", Scram, "stored")]
    [InlineData("pam", Md5, Scram, "pw")]
    [InlineData("scram-sha-256", Scram, "the same password with a new salt", null)]
    [InlineData("md5", Md5, Scram, null)]
    [InlineData("cert", Scram, Scram, null)]
    public async Task The_trial_has_a_password_only_if_PgBouncer_can_use_its_own_secret(
        string method, string stored, string ofServer, string? password)
    {
        var files = await FilesAsync($"auth_type = {method}", stored);
        var digest = Convert.ToHexString(SHA256.HashData(Encoding.UTF8.GetBytes(ofServer)));
        var digests = new Dictionary<string, string> { ["zabbix"] = digest };

        var login = Assert.Single(PoolerCredentials.For(files, "zabbix", "zabbix", "pw", digests));

        Assert.Equal((password, password is null), (login.Password?.Reveal(), login.Fault is not null));
    }

    [Fact]
    public async Task The_auth_user_logs_in_first_and_both_use_the_socket_directory_of_PgBouncer()
    {
        var files = await FilesAsync("auth_user = lookup\nauth_dbname = postgres\nunix_socket_dir = /sockets", null);

        var logins = PoolerCredentials.For(files, "zabbix", "zabbix", "pw", new Dictionary<string, string>())
            .Select(one => PoolerLogins.Login(files, one)!)
            .Select(one => $"{one.User} {one.Variables["PGDATABASE"].Reveal()} {one.Host}");

        Assert.Equal(["lookup postgres /sockets", "zabbix zabbix /sockets"], logins);
    }

    [Theory]
    [InlineData("auth_type = hba", Scram, Rules, true)]
    [InlineData("auth_type = hba", Scram, Rules + "\nhost all monitor all trust", true)]
    [InlineData("auth_type = hba", Scram, Rules + "\nhost all web, \"zabbix\" 10.0.0.0 255.0.0.0 trust", false)]
    [InlineData("auth_type = hba", Scram, Rules + "\nhostssl all @users ::/0 cert map=users", false)]
    [InlineData("auth_type = hba", Scram, Rules + "\n%include /more", false)]
    [InlineData("auth_type = trust", Scram, "", false)]
    [InlineData("auth_user = lookup", Scram, "", true)]
    [InlineData("auth_user = lookup", null, "", false)]
    public async Task A_login_is_begun_at_a_standby_only_if_it_cannot_open_a_pool(
        string settings, string? stored, string rules, bool isSafe) =>
        Assert.Equal(isSafe, (await FilesAsync(settings, stored, rules)).AuthenticatesAlone("zabbix", "zabbix"));

    [Theory]
    [InlineData(Rules, "pw", null)]
    [InlineData(Rules, "other", "/users has a password for zabbix that differs from DBPassword")]
    [InlineData("host all all all reject", "pw", "/hba has no rule that admits zabbix to zabbix over TCP")]
    public async Task With_hba_the_method_comes_from_the_rules(string rules, string password, string? obstacle) =>
        Assert.Equal(
            obstacle, (await FilesAsync("auth_type = hba", Scram, rules)).Obstacle("zabbix", "zabbix", password));

    [Theory]
    [InlineData("[pgbouncer]\npool_size=20", "pool_size belongs to an entry")]
    [InlineData("[pgbouncer]\nserver_idle_timeout=600 ; ten minutes", "server_idle_timeout must be a number")]
    [InlineData("[pgbouncer]\nserver_lifetime=1h\nserver_lifetime=3600", "server_lifetime must be a number")]
    [InlineData("[pgbouncer]\nmax_client_conn = many", "max_client_conn must be a number")]
    [InlineData("[pgbouncer]\nlog_connections = on", "log_connections must be a number")]
    [InlineData("[pgbouncer]\npkt_buf =", "pkt_buf must be a number")]
    [InlineData("[pgbouncer]\nclient_tls_sslmode = required", "client_tls_sslmode is not one of")]
    [InlineData("[databases]\nzabbix = host=a sslmode=require", "[databases] has no parameter sslmode")]
    [InlineData("[databases]\nzabbix = host=a ; note", "the entry is not a list")]
    [InlineData("[databases]\nzabbix = port=none", "port is not a number")]
    [InlineData("[users]\nzabbix = pool_mode=sometimes", "pool_mode is not one of")]
    public async Task A_value_that_stops_PgBouncer_is_named_with_its_line(string text, string fault) =>
        Assert.StartsWith(
            $"line 2 of /p.ini: {fault}",
            Assert.Single(PoolerRules.Faults(new(), await ParseAsync(text))),
            StringComparison.Ordinal);

    [Theory]
    [InlineData("[pgbouncer]\nserver_login_retry = 0.5\nunix_socket_mode = 0777\npkt_buf = 0x2000\nuser = pooler")]
    [InlineData("[databases]\na =\nb = pool_size=20 connect_query='SET x = ''y''; SELECT 1'")]
    public async Task Unusual_values_that_PgBouncer_accepts_are_valid(string text) =>
        Assert.Empty(PoolerRules.Faults(new(), await ParseAsync(text)));

    [Theory]
    [InlineData("[pgbouncer]", 1, null)]
    [InlineData("[pgbouncer]\nauth_user = lookup", 0, "no auth_file")]
    [InlineData("[databases]\nzabbix = auth_user=lookup", 0, "no auth_file")]
    public async Task With_an_auth_user_a_missing_auth_file_is_a_warning(string text, int faults, string? warning)
    {
        var start = NextStart.OfPooler(new(), await ParseAsync(text), ["no auth_file"]);

        Assert.Equal((faults, warning), (start.Faults.Count, start.Warning));
    }

    private static async Task<PgBouncerFile> ParseAsync(string text) =>
        (await PgBouncerFile.ReadAsync("/p.ini", _ => Task.FromResult<string?>(text)))!;

    private static async Task<PoolerFiles> FilesAsync(string settings, string? stored, string rules = Rules) => new(
        await ParseAsync($"[databases]\n* =\n[pgbouncer]\nauth_file = /users\nauth_hba_file = /hba\n{settings}"),
        stored is null ? "" : $"\"zabbix\" \"{stored}\"",
        rules);
}
