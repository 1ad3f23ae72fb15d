using System.Text;
using ZabbixDR.Engine.PgBackRest.Config;
using ZabbixDR.Engine.PgBackRest.Repository;
using ZabbixDR.Engine.Store;

namespace ZabbixDR.Engine.Lab.Tests.PgBackRest;

/// <summary>The copies in a repository of its own, with the pgBackRest of a database host.</summary>
[Collection(EngineLabTestGroup.Name)]
public sealed class RepositoryFilesTests(EngineLabFixture fixture) : IAsyncLifetime
{
    private const string Host = "pg-siteA";
    private const string Stanza = "main";
    private const string Root = "/var/tmp/copies-test";

    // Older versions of pgBackRest do not know allow-root.
    private const string Configuration =
        $"[global]\nrepo1-path={Root}\nallow-root=y\nio-timeout=90\nrepo1-storage-tag=corp:owner=dba\n";

    private RepositoryFiles Files => FilesWith(Configuration);

    public async ValueTask InitializeAsync() => await fixture.ShellAsync(Host, $"install -d -o postgres {Root}");

    public async ValueTask DisposeAsync() => await fixture.ShellAsync(Host, $"rm -rf {Root}");

    [Theory]
    [InlineData("find . -name '*.info*' -delete")]
    [InlineData("find . -name 'archive.info*' -exec truncate -s 40 {} +")]
    public Task Copies_are_stored_again_after_each_loss_of_the_info_files_and_the_older_ones_stay(string damage) =>
        StoreBetweenDamageAsync(damage);

    [Theory]
    [Trait("Category", "Extended")]
    [InlineData("find . -name 'archive.info*' -delete")]
    [InlineData("find . -name archive.info -delete")]
    [InlineData("find . -name 'backup.info*' -delete")]
    [InlineData("find . -name 'archive.info*' -exec chmod 0 {} +")]
    public Task So_they_are_after_the_loss_of_some(string damage) => StoreBetweenDamageAsync(damage);

    [Fact]
    public async Task The_empty_folders_that_a_deletion_of_all_files_leaves_do_not_stop_the_copies()
    {
        await PutAsync(1);
        await InRepositoryAsync("find . -type f -delete");

        Assert.Equal("copy 2", await ReadAsync(await PutAsync(2)));
    }

    [Fact]
    public async Task The_file_of_a_killed_upload_is_no_copy_and_is_removed_after_a_day()
    {
        var folder = Path.GetDirectoryName((await PutAsync(1)).Path);
        await InRepositoryAsync($"cd .{folder}; touch -d '-25 hours' old.pgbackrest.tmp; touch running.pgbackrest.tmp");

        await PutAsync(2);

        Assert.Equal("running.pgbackrest.tmp\n", await InRepositoryAsync("find . -name '*.tmp' -printf '%f\\n'"));
        Assert.DoesNotContain(
            await Files.ListAsync(Stanza, default), file => file.Name.EndsWith(".tmp", StringComparison.Ordinal));
    }

    [Fact]
    public async Task A_stanza_exists_with_only_the_copy_of_its_info_file()
    {
        await InRepositoryAsync($"mkdir -p archive/{Stanza}");
        Assert.False(await Files.HasStanzaAsync(Stanza, default));

        await InRepositoryAsync($"touch archive/{Stanza}/archive.info.copy");
        Assert.True(await Files.HasStanzaAsync(Stanza, default));
    }

    [Fact]
    public async Task The_general_options_of_the_configuration_reach_pgBackRest()
    {
        var error = await Assert.ThrowsAsync<DrException>(
            () => FilesWith("[global]\nneutral-umask=maybe\n").ListAsync(Stanza, default));

        Assert.Contains("'neutral-umask'", error.Message, StringComparison.Ordinal);
    }

    private async Task StoreBetweenDamageAsync(string damage)
    {
        List<PlacedFile> stored = [await PutAsync(1)];
        await InRepositoryAsync(damage);
        stored.Add(await PutAsync(2));
        await InRepositoryAsync(damage);
        stored.AddRange([await PutAsync(3), await PutAsync(4)]);

        var listed = await Files.ListAsync("", default);
        Assert.Equal(["copy 1", "copy 2", "copy 3", "copy 4"], await Task.WhenAll(stored.Select(ReadAsync)));
        Assert.Empty(stored.Except(listed));
        Assert.All(listed, file => Assert.Equal(Stanza, RepositoryFiles.StanzaOf(file)));
        Assert.Equal(Path.GetDirectoryName(stored[2].Path), Path.GetDirectoryName(stored[3].Path));

        // The runbook that 1.1.0 printed finds the newest archive in this way.
        var newest = await InRepositoryAsync(
            $"pgbackrest --no-config --repo1-path={Root} --recurse repo-ls zabbixdr/archive/{Stanza}"
            + " | grep 'zabbix-config-.*enc$' | sort -t / -k 2 | tail -n 1");
        Assert.Equal(stored[3].Path, $"/zabbixdr/archive/{Stanza}/{newest.Trim()}");
    }

    private RepositoryFiles FilesWith(string configuration)
    {
        var repository = new RepositorySettings { Type = RepositoryType.Posix, Path = Root };
        var options = StorageOptions.In(ConfigurationText.Parse(configuration), Stanza, repository);
        return new(fixture.Nodes.Get(Host), "postgres", 1, options);
    }

    private async Task<PlacedFile> PutAsync(int number)
    {
        using var content = new MemoryStream(Encoding.ASCII.GetBytes($"copy {number}"));
        var control = $"base64 -w0 {fixture.Lab.HostPaths.PostgresData}/global/pg_control";
        return await Files.PutAsync(
            fixture.Changing(Host),
            Stanza,
            $"zabbix-config-{number}.tar.gz.enc",
            content,
            () => fixture.ShellAsync(Host, control),
            default);
    }

    private async Task<string> ReadAsync(PlacedFile file)
    {
        using var reader = new StreamReader(await Files.OpenAsync(file, Path.GetTempPath(), default));
        return await reader.ReadToEndAsync();
    }

    private Task<string> InRepositoryAsync(string script) =>
        fixture.ShellAsync(Host, $"cd {Root}; runuser -u postgres -- sh -ec \"$1\"", script);
}
