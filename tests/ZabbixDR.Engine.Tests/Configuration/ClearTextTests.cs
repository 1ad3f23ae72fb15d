using ZabbixDR.Engine.Configuration;
using ZabbixDR.Engine.Configuration.Store;
using ZabbixDR.Engine.Nodes;
using ZabbixDR.Engine.Nodes.Secrets;

namespace ZabbixDR.Engine.Tests.Configuration;

public sealed class ClearTextTests : IAsyncDisposable
{
    private readonly LocalConfiguration _local = new();

    public ValueTask DisposeAsync() => _local.DisposeAsync();

    [Fact]
    public async Task Without_a_key_only_the_first_unencrypted_archive_is_refused()
    {
        await _local.BackUpAsync();
        Assert.Equal("ConfigurationKeyRequired", Assert.Throws<DrException>(Store(false).RequireProtection).Id);
        Store(isAllowed: true).RequireProtection();

        await BackUpAsync();

        Store(isAllowed: false).RequireProtection();
    }

    [Theory]
    [InlineData(false, "ConfigurationCopyNotEncrypted")]
    [InlineData(true, null)]
    public async Task A_node_gets_the_keys_of_the_others_only_if_that_is_allowed(bool isAllowed, string? error)
    {
        var backup = await BackUpAsync();

        var copy = Assert.Single(await Store(isAllowed)
            .CopyAsync(backup.Path, backup.Sha256!, ChangePermit.AfterConsent("a test"), default));

        Assert.Equal((error, isAllowed), (copy.Failure?.Id, File.Exists(copy.Path)));
    }

    private async Task<DrConfigurationBackup> BackUpAsync() =>
        (await BackUpConfiguration.RunAsync(Archives(true), Archives(true).Directory(), false, 2, null, default))
        .Backup!;

    private ArchiveStore Store(bool isAllowed) => new(Archives(isAllowed), Archives(isAllowed).Directory());

    private ConfigurationArchives Archives(bool isAllowed)
    {
        var settings = _local.Topology.Configuration! with
        {
            Key = null,
            AllowUnencrypted = isAllowed,
            Copies = ["pg-b"],
            NodeDirectory = $"{_local.Folder}-copies",
        };
        return new(_local.Topology with { Configuration = settings }, _local.Nodes, new SecretReader(null));
    }
}
