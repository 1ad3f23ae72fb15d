using ZabbixDR.Engine.Nodes.Secrets;
using ZabbixDR.Engine.PgBackRest.Config;
using ZabbixDR.Engine.PgBackRest.Repository;

namespace ZabbixDR.Engine.Tests.PgBackRest.Repository;

public sealed class StorageOptionsTests
{
    [Fact]
    public void Lists_and_general_options_become_lines_and_the_login_stays_in_variables()
    {
        var text = ConfigurationText.Parse(
            """
            [global]
            allow-root=y
            io-timeout=30
            tls-cipher-12=HIGH:!aNULL
            archive-async=y
            repo1-storage-tag=other=repository
            repo2-type=s3
            repo2-s3-key-secret=a:b
            repo2-cipher-pass=unused
            repo2-storage-tag=corp:owner=dba
            repo2-storage-tag=site=A
            [main]
            io-timeout=300
            """);

        var options = StorageOptions.In(text, "main", new() { Number = 2, Type = RepositoryType.S3, Path = "/zabbix" });

        Assert.Equal(
            [
                "allow-root=y", "tls-cipher-12=HIGH:!aNULL", "repo2-storage-tag=corp:owner=dba",
                "repo2-storage-tag=site=A", "io-timeout=300",
            ],
            options.Lines);
        Assert.Equal(
            ["path=/zabbix", "s3-key-secret=a:b", "type=s3"],
            options.Variables.Select(one => $"{one.Key}={one.Value.Reveal()}").Order(StringComparer.Ordinal));
    }

    [Fact]
    public void A_general_option_that_the_user_gives_is_not_taken_for_one_of_the_repository()
    {
        var options = StorageOptions.Of(
            new Dictionary<string, Secret> { ["allow-root"] = new("y"), ["path"] = new("/zabbix") });

        Assert.Equal(["allow-root=y"], options.Lines);
        Assert.Equal(["path"], options.Variables.Keys);
    }
}
