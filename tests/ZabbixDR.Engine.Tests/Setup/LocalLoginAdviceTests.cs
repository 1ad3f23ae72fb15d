using System.Diagnostics;
using System.Text.Json.Nodes;
using ZabbixDR.Engine.Patroni.Config;
using ZabbixDR.Engine.Setup;
using ZabbixDR.Engine.Tests.Nodes;

namespace ZabbixDR.Engine.Tests.Setup;

public sealed class LocalLoginAdviceTests
{
    private const string File = "/etc/patroni/config.yml";
    private const string Rule = "hostssl all all 0.0.0.0/0 md5";
    private const string Shared = $$$"""{"postgresql": {"pg_hba": ["{{{Rule}}}"]}}""";
    private const string Start = "bootstrap:\n  pg_hba:\n  - host all all all trust\npostgresql:\n  data_dir: /data\n";

    [Theory]
    [InlineData("", Shared, "edit-config --apply -")]
    [InlineData($"  pg_hba: [{Rule}]", Shared, $"{File} && sudo systemctl kill")]
    [InlineData($"  pg_hba_primary: [{Rule}]", Shared, $"{File} && sudo systemctl kill")]
    [InlineData($"  pg_hba_primary: [{Rule}]", Shared, "edit-config")]
    [InlineData("", $$$"""{"postgresql": {"pg_hba_replica": ["{{{Rule}}}"]}}""", "pg_hba_replica")]
    [InlineData("  parameters_primary: {hba_file: /etc/hba}", Shared, "pg_ctl reload")]
    [InlineData("", "{}", "/data/pg_hba.conf && sudo -u postgres /bin/pg_ctl reload -D /data")]
    [InlineData("  parameters: {hba_file: /etc/hba}", Shared, "pg_ctl reload")]
    [InlineData("  parameters: {hba_file: /data/pg_hba.conf}", Shared, "edit-config")]
    public async Task The_command_changes_the_place_that_owns_the_rules(string local, string dynamic, string expected)
    {
        var node = new TextNode(
            new("pg-a", "A", "10.1.0.11", 22, [NodeRole.Postgres]),
            (File, Start + local),
            ("archive_command", "/bin\n/data/postgresql.conf\n/data/pg_hba.conf\n\n"));
        var own = await PatroniOnNode.ReadAsync(node, new PatroniUnit("postgres", File), File, default);

        var advice = await LocalLoginAdvice.ReadAsync(
            node, new() { Version = 17 }, new(node, "patroni", own!), JsonNode.Parse(dynamic)!.AsObject(), default);

        Assert.Contains(expected, advice!.Command, StringComparison.Ordinal);
        Assert.DoesNotContain(Rule, advice.Command, StringComparison.Ordinal);
    }

    [Theory]
    [InlineData($"  pg_hba:\n  - {Rule}\n")]
    [InlineData($"  pg_hba: # rules\n    # all\n    -   '{Rule}' # TLS\n")]
    [InlineData($"  pg_hba: [\"{Rule}\"]\n")]
    [InlineData($"  pg_hba: [\n    {Rule}]\n")]
    [InlineData($"  pg_hba_primary:\n  - {Rule}\n  pg_hba: [{Rule}]\n")]
    [InlineData($"  pg_hba: &rules\n  - {Rule}\n  pg_hba_primary: *rules\n")]
    public async Task The_line_goes_before_the_rules_in_the_file_of_Patroni(string rules)
    {
        string[] keys = rules.Contains("_primary") ? ["pg_hba_primary", "pg_hba"] : ["pg_hba"];
        var start = new ProcessStartInfo("sed", LocalLoginAdvice.SedScripts(Start + rules, "postgres", keys))
        {
            RedirectStandardInput = true,
            RedirectStandardOutput = true,
        };
        using var sed = Process.Start(start)!;
        await sed.StandardInput.WriteAsync(Start + rules);
        sed.StandardInput.Close();

        var changed = PatroniLayers.Of("pg-a", [(File, await sed.StandardOutput.ReadToEndAsync())], []);

        Assert.All(keys, key => Assert.Equal(
            ["local all postgres peer", Rule], PatroniFile.Items(changed.Find("postgresql", key)!.Node)));
    }
}
