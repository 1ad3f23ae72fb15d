using ZabbixDR.Engine.PgBackRest.Config;

namespace ZabbixDR.Engine.Tests.PgBackRest.Config;

public sealed class HostOptionsTests
{
    [Theory]
    [InlineData(RepositoryType.Azure, "repo1-type=azure\nrepo1-azure-key=k\nrepo1-storage-port=10000")]
    [InlineData(RepositoryType.Gcs, "repo1-type=gcs\nrepo1-gcs-bucket=b\nrepo1-gcs-key=/etc/key.json")]
    [InlineData(RepositoryType.Sftp, "repo1-type=sftp\nrepo1-sftp-known-host=/a\nrepo1-sftp-known-host=/b")]
    [InlineData(RepositoryType.Cifs, "repo1-type=cifs")]
    [InlineData(RepositoryType.S3, "repo1-s3-endpoint=store\nrepo1-storage-host=proxy\nrepo1-s3-kms-key-id=k")]
    [InlineData(RepositoryType.Posix, "archive-push-queue-max=1GiB\nrepo1-retention-archive=2\npg-version-force=17")]
    [InlineData(RepositoryType.Posix, "backup-standby=y\n[main]\npg1-user=backup\npg2-host=b\npg2-path=/data")]
    [InlineData(RepositoryType.Posix, "[global:restore]\nprocess-max=16\n[other]\npg1-path=/other")]
    public void A_new_file_keeps_what_the_topology_has_no_key_for(RepositoryType type, string options)
    {
        var file = Install($"[global]\n{options}\n", type);

        Assert.Empty(options.Split('\n').Except($"{file}".Split('\n')));
        Assert.Empty(ConfigurationText.Parse($"[global]\n{options}\n").Options.Except(file.Options));
        Assert.Equal($"{file}", $"{Install($"{file}", type)}");
    }

    [Theory]
    [InlineData(RepositoryType.Posix, "repo2-type=azure\nrepo2-azure-key=k\nrepo2-retention-archive=2")]
    [InlineData(RepositoryType.Posix, "repo1-host=backup\nrepo1-host-type=tls")]
    [InlineData(RepositoryType.Posix, "process-max=many\n[main:backup]\nrepo1-path=/old\nstart-fast=n")]
    [InlineData(RepositoryType.S3, "repo1-s3-endpoint=old\nrepo1-storage-host=old\nrepo1-storage-port=9000")]
    [InlineData(RepositoryType.Azure, "repo1-type=s3\nrepo1-s3-token=t\nrepo1-storage-port=9000")]
    public void What_the_topology_has_replaced_or_removed_is_not_kept(RepositoryType type, string options) =>
        Assert.Equal($"{Install("", type)}", $"{Install($"[global]\n{options}\n", type)}");

    [Theory]
    [InlineData("[global]\nrepo1-type=azure", RepositoryType.Posix, "azure")]
    [InlineData("[main]\nrepo-type=gcs", RepositoryType.S3, "gcs")]
    [InlineData("[global:archive-push]\nrepo1-type=sftp", RepositoryType.Nfs, "sftp")]
    [InlineData("[global]\nrepo1-type=cifs", RepositoryType.Posix, "cifs")]
    [InlineData("[global]\nrepo1-type=azure", RepositoryType.Azure, null)]
    [InlineData("[global]\nrepo1-type=s3", RepositoryType.Posix, null)]
    [InlineData("[other]\nrepo1-type=azure", RepositoryType.Posix, null)]
    public void Only_posix_and_s3_may_become_another_type(string host, RepositoryType stated, string? contradicted) =>
        Assert.Equal(contradicted, On(host).ContradictedType(Repository(stated)));

    [Fact]
    public void Storage_that_the_host_does_not_name_is_missing()
    {
        var host = On("[global]\nrepo1-gcs-bucket=b");

        Assert.Null(host.MissingFor(Repository(RepositoryType.Gcs)));
        Assert.Equal("repo1-azure-container", host.MissingFor(Repository(RepositoryType.Azure)));
    }

    [Theory]
    [InlineData(RepositoryType.Sftp, "y")]
    [InlineData(RepositoryType.Cifs, null)]
    public void Remote_storage_bundles_small_files_by_default(RepositoryType type, string? bundle) =>
        Assert.Equal(bundle, Install("", type).Find("global", "repo1-bundle"));

    [Theory]
    [InlineData("", null, "time")]
    [InlineData("repo1-retention-full-type=time", "time", "count")]
    public void The_retention_of_another_stanza_keeps_its_unit(string shared, string? ofOther, string own)
    {
        const string Unit = "repo1-retention-full-type";
        ConfigurationEntry[] entries = [Entry("global", "repo1-type", "posix"), Entry("global", Unit, own)];

        var file = Install($"[global]\n{shared}\n[other]\nrepo1-retention-full=4", entries);

        Assert.Equal(ofOther, file.InEffect("other", "expire", Unit));
        Assert.Equal(own, file.InEffect("main", "expire", Unit));
        Assert.Equal($"{file}", $"{Install($"{file}", entries)}");
    }

    [Theory]
    [InlineData("b a", "pg2-host-port=2201 pg1-user=backup")]
    [InlineData("b", "pg1-user=backup")]
    [InlineData("c a", "pg2-host-port=2201")]
    [InlineData("a.example b.example", "pg1-host-port=2201 pg2-user=backup")]
    public void On_a_repository_host_an_option_follows_its_server(string servers, string kept)
    {
        const string Old =
            "[main]\npg1-host=a\npg1-path=/d\npg1-host-port=2201\npg2-host=b\npg2-path=/d\npg2-user=backup";
        var entries = servers.Split(' ').SelectMany((host, index) =>
            new[] { Entry("main", $"pg{index + 1}-host", host), Entry("main", $"pg{index + 1}-path", "/d") }).ToList();

        var options = Install(Old, entries).Options.Skip(entries.Count);

        Assert.Equal(kept, string.Join(' ', options.Select(one => $"{one.Name}={one.Value}")));
    }

    private static ConfigurationEntry Entry(string section, string name, string value) =>
        new(section, name, value, "", IsDefault: false);

    private static ConfigurationText Install(string host, IReadOnlyList<ConfigurationEntry> entries) =>
        On(host).CarryOver(ConfigurationContent.Whole(entries), host, entries);

    private static HostOptions On(string host) => new(ConfigurationText.Parse(host), "main");

    private static RepositorySettings Repository(RepositoryType type) =>
        new() { Type = type, Path = "/backup", Endpoint = type == RepositoryType.S3 ? "store" : null };

    private static ConfigurationText Install(string host, RepositoryType type)
    {
        var entries = ConfigurationContent.Of(
            new PgBackRestSettings { Stanza = "main", Repository = Repository(type) },
            new PostgresSettings { Version = 17 },
            new ConfigurationPlace([Repository(type)], [], [new(null, null, "/data")]),
            (_, _) => "");
        return Install(host, entries);
    }
}
