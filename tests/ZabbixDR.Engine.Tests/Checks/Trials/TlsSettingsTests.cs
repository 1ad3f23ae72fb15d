using System.Text.Json.Nodes;
using ZabbixDR.Engine.Checks.Readiness.Patroni;
using ZabbixDR.Engine.Checks.Readiness.Services;
using ZabbixDR.Engine.Nodes.Probes;
using ZabbixDR.Engine.Patroni.Config;
using ZabbixDR.Engine.Tests.Nodes;
using ZabbixDR.Engine.Tests.Observation;

namespace ZabbixDR.Engine.Tests.Checks.Trials;

public sealed class TlsSettingsTests
{
    private const string ForPrimary = """{"parameters_primary": {"ssl_cert_file": "/p"}}""";

    [Theory]
    [InlineData("5.0.0", "etcd3: {host: a}", true, false)]
    [InlineData("5.0.0", "etcd3: {verify: false}", false, false)]
    [InlineData("5.0.0", "etcd: {verify: Off}", false, false)]
    [InlineData("5.0.0", "etcd3: {verify: true, verify_hostname: false}", true, true)]
    [InlineData("4.1.6", "etcd3: {verify: false, verify_hostname: false}", true, false)]
    public async Task The_certificate_of_etcd_is_verified_as_Patroni_does_it(
        string version, string file, bool verifies, bool ignoresHostName)
    {
        var client = PatroniConnections.EtcdClient(
            new SampleDeployment().Topology.Patroni!, await PatroniAsync(file), new(version), "https://a:2379");

        Assert.Equal((verifies, ignoresHostName), (client.Verifies, client.IgnoresHostName));
    }

    [Theory]
    [InlineData("", "{}", "/data/server.crt")]
    [InlineData("parameters: {ssl_cert_file: /a}, parameters_replica: {ssl_cert_file: /r}", "{}", "/a /r")]
    [InlineData("parameters: {ssl_cert_file: /a}", ForPrimary, "/p /a")]
    [InlineData("parameters_primary: {work_mem: 1MB}", ForPrimary, "/data/server.crt")]
    [InlineData("parameters_replica: {ssl_cert_file: /r}", """{"parameters": {"ssl_cert_file": "/a"}}""", "/a /r")]
    [InlineData("parameters: {ssl: off}, parameters_primary: {ssl: on}", "{}", "/data/server.crt")]
    public async Task The_certificates_of_both_roles_are_checked(string own, string shared, string expected)
    {
        var dynamic = new JsonObject { ["postgresql"] = JsonNode.Parse(shared) };

        var tls = new PostgresTlsSettings(Settings("off"), await PatroniAsync($"postgresql: {{ {own} }}"), dynamic);

        Assert.Equal(expected, Paths(tls.Files(hosts: null)));
    }

    [Theory]
    [InlineData("on", "# comment\n* a.crt a.key\n", "")]
    [InlineData("on", " # comment\r\n\r\n", "/data/server.crt")]
    [InlineData("on", null, "/data/server.crt")]
    [InlineData("off", "* a.crt a.key\n", "/data/server.crt")]
    public void Entries_in_pg_hosts_replace_the_certificate_of_the_settings(string sni, string? hosts, string files) =>
        Assert.Equal(files, Paths(new PostgresTlsSettings(Settings(sni), null, null).Files(hosts)));

    private static string Paths(CertificateFile[] files) =>
        string.Join(' ', files.Select(file => file.Path).OfType<string>());

    private static Dictionary<string, string> Settings(string sni) => new()
    {
        ["ssl"] = "on",
        ["ssl_sni"] = sni,
        ["ssl_cert_file"] = "server.crt",
        ["data_directory"] = "/data",
    };

    private static async Task<PatroniOnNode> PatroniAsync(string text) => (await PatroniOnNode.ReadAsync(
        new TextNode(new("a", "A", "local", null, []), ("/p.yml", text)), new("postgres", null), "/p.yml", default))!;
}
