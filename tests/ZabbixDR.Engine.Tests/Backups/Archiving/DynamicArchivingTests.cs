using System.Text.Json.Nodes;
using ZabbixDR.Engine.Backups.Archiving;

namespace ZabbixDR.Engine.Tests.Backups.Archiving;

public sealed class DynamicArchivingTests
{
    private static readonly ArchivingTarget s_target = new("main", null);

    [Fact]
    public void An_empty_configuration_gets_everything_and_a_complete_one_nothing()
    {
        var desired = DynamicArchiving.Of([], s_target, hasMethod: false);

        var get = JsonValue.Create(RestoreCommand.For("pgbackrest --stanza=main", [1])).ToJsonString();
        Assert.Equal(
            """
            {"postgresql":{"parameters":{"archive_mode":"on","archive_command":"pgbackrest --stanza=main archive-push \u0022%p\u0022","archive_timeout":60},
            "recovery_conf":{"restore_command":"GET"},
            "create_replica_methods":["pgbackrest","basebackup"],
            "pgbackrest":{"command":"pgbackrest --stanza=main --delta --type=standby restore","keep_data":true,"no_params":true}}}
            """.ReplaceLineEndings("").Replace("\"GET\"", get, StringComparison.Ordinal),
            desired.ToJsonString());
        Assert.Empty(DynamicArchiving.Of(desired, s_target, hasMethod: false));
    }

    [Theory]
    [InlineData("archive_mode", "true", "on")]
    [InlineData("archive_mode", "\"off\"", "on")]
    [InlineData("archive_timeout", "0", "60")]
    [InlineData("wal_level", "\"minimal\"", "replica")]
    [InlineData("archive_command", "\"/bin/true\"", "pgbackrest --stanza=main archive-push \"%p\"")]
    public void Only_a_wrong_setting_is_changed(string name, string value, string expected)
    {
        var configuration = Complete();
        configuration["postgresql"]!["parameters"]![name] = JsonNode.Parse(value);

        var postgresql = Assert.Single(DynamicArchiving.Of(configuration, s_target, hasMethod: true)).Value;

        var parameter = Assert.Single(Assert.Single(postgresql!.AsObject()).Value!.AsObject());
        Assert.Equal((name, expected), (parameter.Key, parameter.Value!.ToString()));
    }

    [Theory]
    [InlineData("\"5min\"", null)]
    [InlineData("300", 300)]
    public void A_timeout_stays_unless_another_one_is_requested(string value, int? requested)
    {
        var configuration = Complete();
        configuration["postgresql"]!["parameters"]!["archive_timeout"] = JsonNode.Parse(value);
        var timeout = requested is { } seconds ? TimeSpan.FromSeconds(seconds) : (TimeSpan?)null;

        Assert.Empty(DynamicArchiving.Of(configuration, new ArchivingTarget("main", timeout), hasMethod: true));
        var other = new ArchivingTarget("main", TimeSpan.FromSeconds(30));
        Assert.NotEmpty(DynamicArchiving.Of(configuration, other, hasMethod: true));
    }

    private static JsonObject Complete() => (JsonObject)DynamicArchiving.Of([], s_target, hasMethod: false).DeepClone();
}
