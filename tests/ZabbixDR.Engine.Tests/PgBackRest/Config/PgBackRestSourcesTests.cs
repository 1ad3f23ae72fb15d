using ZabbixDR.Engine.PgBackRest.Config;

namespace ZabbixDR.Engine.Tests.PgBackRest.Config;

public sealed class PgBackRestSourcesTests
{
    private static readonly string[] s_files = ["/etc/pgbackrest/pgbackrest.conf", "/etc/pgbackrest.conf"];

    private readonly Dictionary<string, string> _there = new()
    {
        ["/etc/pgbackrest.conf"] = "[global]\nprocess-max=2",
        ["/etc/pgbackrest/conf.d/20.conf"] = "[zabbix-cluster]\npg1-path=/data",
        ["/etc/pgbackrest/conf.d/10.conf"] = "[global]\nrepo1-path=/mnt/backup\n",
        ["/etc/pgbackrest/conf.d/notes.txt"] = "not read",
    };

    [Fact]
    public async Task The_first_file_that_is_there_and_the_included_ones_are_one_text()
    {
        var sources = await ReadAsync(withFolder: true);

        Assert.Equal("/etc/pgbackrest.conf", sources.Path);
        Assert.Equal(
            "[global]\nprocess-max=2\n[global]\nrepo1-path=/mnt/backup\n\n[zabbix-cluster]\npg1-path=/data",
            sources.Whole);
        var file = PgBackRestFile.Parse(sources.Whole!);
        Assert.Equal(["zabbix-cluster"], file.Stanzas);
        Assert.Equal("/mnt/backup", file.RepositoryPath);
        Assert.Equal("2", ConfigurationText.Parse(sources.Whole!).Find("global", "process-max"));
    }

    [Fact]
    public async Task Where_a_file_is_named_pgBackRest_leaves_the_folder_out() =>
        Assert.Empty((await ReadAsync(withFolder: false)).Included);

    [Fact]
    public async Task Included_files_may_be_all_there_is()
    {
        _there.Remove("/etc/pgbackrest.conf");

        var sources = await ReadAsync(withFolder: true);

        Assert.Equal((s_files[0], null), (sources.Path, sources.Main));
        Assert.Equal("/mnt/backup", PgBackRestFile.Parse(sources.Whole!).RepositoryPath);
    }

    private Task<PgBackRestSources> ReadAsync(bool withFolder) => PgBackRestSources.ReadAsync(
        s_files,
        path => Task.FromResult(_there.GetValueOrDefault(path)),
        withFolder
            ? () => Task.FromResult<IReadOnlyList<string>>([.. _there.Keys.Select(path => path.Split('/')[^1])])
            : null);
}
