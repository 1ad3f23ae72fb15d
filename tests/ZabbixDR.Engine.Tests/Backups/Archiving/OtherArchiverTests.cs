using System.Text.Json.Nodes;
using ZabbixDR.Engine.Backups.Archiving;

namespace ZabbixDR.Engine.Tests.Backups.Archiving;

public sealed class OtherArchiverTests
{
    private const string Other = "cp %p /mnt/backup/other-tool/%f";
    private const string Own = "pgbackrest --stanza=main archive-push %p";

    private static readonly ArchivingTarget s_target = new("main", null);
    private static readonly ArchivingRequest s_request = new(true, false, null, TimeSpan.FromMinutes(1));

    [Theory]
    [InlineData("on", Other, "on", Other)]
    [InlineData("always", Other, "always", Own)]
    [InlineData("on", Own, "on", Other)]
    [InlineData("off", "", "true", Other)]
    public void A_single_server_keeps_another_command_that_is_in_effect_or_will_be(
        string mode, string command, string nextMode, string nextCommand)
    {
        var commands = new ServerSettings(Settings(mode, command), Settings(nextMode, nextCommand)).Commands;

        var refusal = Assert.Throws<DrException>(() => OtherArchiver.RequireConsent(s_request, s_target, commands));

        Assert.Equal("OtherArchiverInUse", refusal.Id);
        Assert.Contains(Other, refusal.Message, StringComparison.Ordinal);
    }

    [Fact]
    public void A_cluster_keeps_another_command_that_only_the_files_of_a_standby_have()
    {
        var commands = DynamicArchiving.Commands(
            [], [Archiver(PgArchiveMode.On, Own), Archiver(PgArchiveMode.Always, Other)]);

        Assert.Throws<DrException>(() => OtherArchiver.RequireConsent(s_request, s_target, commands));
    }

    [Fact]
    public void A_command_feeds_no_archive_while_archiving_is_off()
    {
        var configuration = JsonNode.Parse($$"""{"postgresql":{"parameters":{"archive_command":"{{Other}}"} } }""")!;

        Assert.Empty(new ServerSettings(Settings("off", Other), Settings("off", Other)).Commands);
        Assert.Empty(DynamicArchiving.Commands(configuration.AsObject(), [Archiver(PgArchiveMode.Off, null)]));
    }

    [Fact]
    public void With_consent_the_plan_names_the_command_without_its_password()
    {
        var request = s_request with { ReplacesOtherArchiver = true };

        var line = Assert.Single(OtherArchiver.RequireConsent(request, s_target, ["curl -T %p ftp://u:hunter2@nas/"]));

        Assert.Contains("curl -T %p ftp://u:***@nas/", line, StringComparison.Ordinal);
    }

    [Fact]
    public void A_library_counts_before_the_reload_that_would_load_it()
    {
        var next = new Dictionary<string, string>(Settings("on", "")) { ["archive_library"] = "basic_archive" };

        Assert.Equal("basic_archive", new ServerSettings(Settings("on", ""), next).Library);
    }

    internal static PgArchiver Archiver(PgArchiveMode mode, string? command) => new()
    {
        Node = "db",
        IsInRecovery = false,
        ArchiveMode = mode,
        ArchiveCommand = command,
        ArchivedCount = 0,
        FailedCount = 0,
        ObservedAt = default,
    };

    private static Dictionary<string, string> Settings(string mode, string command) =>
        new() { ["archive_mode"] = mode, ["archive_command"] = command };
}
