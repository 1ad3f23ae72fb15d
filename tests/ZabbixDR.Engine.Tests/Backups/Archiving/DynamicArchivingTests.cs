using System.Text.Json.Nodes;
using ZabbixDR.Engine.Backups.Archiving;
using ZabbixDR.Engine.Patroni.Config;
using ZabbixDR.Engine.Tests.Nodes;

namespace ZabbixDR.Engine.Tests.Backups.Archiving;

public sealed class DynamicArchivingTests
{
    private const string Plain = "pgbackrest --stanza=main archive-get %f %p";
    private static readonly ArchivingTarget s_target = new("main", null);

    [Fact]
    public void An_empty_configuration_gets_everything_and_a_complete_one_nothing()
    {
        var desired = DynamicArchiving.Of([], s_target, [null]);

        var get = JsonValue.Create(RestoreCommand.For("pgbackrest --stanza=main", [1])).ToJsonString();
        Assert.Equal(
            """
            {"postgresql":{"parameters":{"archive_mode":"on","archive_command":"pgbackrest --stanza=main archive-push \u0022%p\u0022","archive_timeout":60},
            "recovery_conf":{"restore_command":"GET"},
            "create_replica_methods":["pgbackrest","basebackup"],
            "pgbackrest":{"command":"pgbackrest --stanza=main --delta --type=standby restore","keep_data":true,"no_params":true}}}
            """.ReplaceLineEndings("").Replace("\"GET\"", get, StringComparison.Ordinal),
            desired.ToJsonString());
        Assert.Empty(DynamicArchiving.Of(desired, s_target, [null]));
    }

    [Theory]
    [InlineData("parameters", "wal-g wal-push %p", true)]
    [InlineData("parameters", "pgbackrest --stanza=other archive-push %p", true)]
    [InlineData("parameters_primary", "cp pg_wal/%f /archive", true)]
    [InlineData("parameters", "/usr/bin/pgbackrest --stanza=main archive-push %p", false)]
    [InlineData("parameters", "/usr/local/bin/ship-wal", true)]
    [InlineData("parameters", "/bin/true", false)]
    [InlineData("parameters", "cd .", false)]
    [InlineData("parameters", null, false)]
    public void Another_archiver_is_distinguished_from_a_placeholder(string section, string? command, bool isOther)
    {
        var configuration = Complete();
        configuration["postgresql"]![section] = new JsonObject { ["archive_command"] = command };

        var commands = DynamicArchiving.Commands(configuration, [OtherArchiverTests.Archiver(PgArchiveMode.On, null)]);

        Assert.Equal(isOther, commands.Any(s_target.IsOtherArchiver));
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

        var postgresql = Assert.Single(DynamicArchiving.Of(configuration, s_target, [null])).Value;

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

        Assert.Empty(DynamicArchiving.Of(configuration, new ArchivingTarget("main", timeout), [null]));
        var other = new ArchivingTarget("main", TimeSpan.FromSeconds(30));
        Assert.NotEmpty(DynamicArchiving.Of(configuration, other, [null]));
    }

    [Theory]
    [InlineData("""{"parameters":{"restore_command":"PLAIN"}}""", "", "parameters")]
    [InlineData("""{"parameters":{"recovery_target_timeline":"latest"}}""", "", "parameters")]
    [InlineData("""{"parameters_replica":{"restore_command":"PLAIN"}}""", "", "parameters_replica")]
    [InlineData("{}", "parameters: { recovery_min_apply_delay: 1h }", "parameters")]
    [InlineData("""{"parameters":{"restore_command":"PLAIN"}}""", "recovery_conf: { trigger_file: x }", "parameters")]
    [InlineData("{}", "", "recovery_conf")]
    public async Task The_restore_command_is_written_where_Patroni_takes_it_from(string shared, string own, string to)
    {
        var (before, node) = (Shared(shared), await NodeAsync(own));

        var after = PatroniPatch.Between(before, DynamicArchiving.Of(before, s_target, [node])).Result;

        var command = new RecoverySettings(after, node).RestoreCommand!;
        Assert.Equal((to, s_target.GetInsteadOf(Plain)), (command.Section, command.Value));
        Assert.Null(new ArchivingOverrides(s_target).CheckRestoreCommand("a", node, before, after));
        Assert.Empty(DynamicArchiving.Of(after, s_target, [node]));
    }

    [Theory]
    [InlineData("parameters", "Remove postgresql.parameters.restore_command from")]
    [InlineData("recovery_conf", "Remove postgresql.recovery_conf from")]
    public async Task A_command_without_a_limit_in_patroni_yml_is_named(string section, string expected)
    {
        var node = await NodeAsync($"{section}: {{ restore_command: '{Plain}' }}");
        var after = DynamicArchiving.Of([], s_target, [node]);

        var warning = new ArchivingOverrides(s_target).CheckRestoreCommand("a", node, [], after);

        Assert.Contains(expected, warning, StringComparison.Ordinal);
    }

    [Fact]
    public async Task The_delay_of_one_standby_is_not_turned_off_for_the_parameters_of_another()
    {
        var delayed = await NodeAsync("recovery_conf: { recovery_min_apply_delay: 1h }");
        var other = await NodeAsync("parameters: { recovery_target_timeline: latest }");
        var after = DynamicArchiving.Of([], s_target, [delayed, other]);

        var refusal = Assert.Throws<DrException>(
            () => new ArchivingOverrides(s_target).CheckRestoreCommand("a", delayed, [], after));

        Assert.Contains("recovery_conf.recovery_min_apply_delay", refusal.Message, StringComparison.Ordinal);
    }

    [Fact]
    public void A_section_for_one_role_is_corrected_and_a_deprecated_list_of_methods_is_not_overridden()
    {
        var shared = Shared("""{"parameters_primary":{"archive_timeout":0},"create_replica_method":["basebackup"]}""");

        var desired = DynamicArchiving.Of(shared, s_target, [null])["postgresql"]!;

        Assert.Equal("""{"archive_timeout":60}""", desired["parameters_primary"]!.ToJsonString());
        Assert.Null(desired["create_replica_methods"]);
    }

    [Theory]
    [InlineData("""{"create_replica_methods":["pgbackrest"]}""", "", true)]
    [InlineData("""{"create_replica_method":["pgbackrest"]}""", "", true)]
    [InlineData("{}", "create_replica_method: [pgbackrest]", true)]
    [InlineData("""{"create_replica_methods":["basebackup"]}""", "create_replica_method: [pgbackrest]", false)]
    [InlineData("""{"create_replica_methods":["pgbackrest"]}""", "create_replica_methods: [basebackup]", false)]
    [InlineData("""{"create_replica_methods":["pgbackrest"]}""", "create_replica_methods: []", false)]
    [InlineData("""{"create_replica_methods":["own"],"own":{"command":"pgbackrest restore"}}""", "", true)]
    [InlineData("""{"create_replica_methods":["own"],"own":{"command":"pgbackrest"}}""", "own: { a: b }", false)]
    public async Task The_replica_methods_are_those_that_Patroni_uses(string shared, string own, bool isFromBackup)
    {
        var methods = new ReplicaMethods(Shared(shared), await NodeAsync(own));

        Assert.Equal(isFromBackup, methods.InEffect.Any(methods.UsesPgBackRest));
    }

    [Theory]
    [InlineData("create_replica_methods: [basebackup]", "postgresql.create_replica_methods without")]
    [InlineData("create_replica_method: [basebackup]", "postgresql.create_replica_method without")]
    [InlineData("create_replica_methods: [pgbackrest]", null)]
    public async Task A_nodes_own_list_of_methods_is_kept_and_named_if_it_lacks_pgBackRest(string own, string? text)
    {
        var node = await NodeAsync(own);

        var after = DynamicArchiving.Of([], s_target, [node]);

        Assert.Null(after["postgresql"]!["create_replica_methods"]);
        var finding = RestoreMethods.Overridden(node!, after)?.Finding;
        Assert.True(text is null ? finding is null : finding!.Contains(text, StringComparison.Ordinal), finding);
    }

    [Fact]
    public async Task A_node_without_its_own_list_of_methods_gets_one()
    {
        PatroniOnNode?[] nodes = [await NodeAsync("create_replica_methods: [basebackup]"), await NodeAsync("")];

        var after = DynamicArchiving.Of([], s_target, nodes);

        Assert.Equal(["pgbackrest", "basebackup"], new ReplicaMethods(after, nodes[1]).InEffect);
        Assert.Null(RestoreMethods.Overridden(nodes[1]!, after));
    }

    [Fact]
    public void A_server_that_archives_with_a_library_gets_no_archive_command()
    {
        ArchivingOverrides.RequireNoLibrary("db", null);

        var refusal = Assert.Throws<DrException>(() => ArchivingOverrides.RequireNoLibrary("db", "basic_archive"));

        Assert.Contains("archive_library is basic_archive", refusal.Message, StringComparison.Ordinal);
    }

    private static JsonObject Shared(string postgresql) =>
        new() { ["postgresql"] = JsonNode.Parse(postgresql.Replace("PLAIN", Plain, StringComparison.Ordinal)) };

    private static Task<PatroniOnNode?> NodeAsync(string postgresql) => PatroniOnNode.ReadAsync(
        new TextNode(new("a", "A", "local", null, []), ("/p.yml", $"postgresql: {{ {postgresql} }}")),
        new("postgres", null),
        "/p.yml",
        CancellationToken.None);

    private static JsonObject Complete() => (JsonObject)DynamicArchiving.Of([], s_target, [null]).DeepClone();
}
