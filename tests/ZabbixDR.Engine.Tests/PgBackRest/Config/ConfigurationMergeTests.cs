using ZabbixDR.Engine.Backups;
using ZabbixDR.Engine.Checks.Settings;
using ZabbixDR.Engine.PgBackRest.Config;

namespace ZabbixDR.Engine.Tests.PgBackRest.Config;

public sealed class ConfigurationMergeTests
{
    private const string ByTime = "[global]\nrepo1-retention-full=30\nrepo1-retention-full-type=time\n";

    private static readonly RepositorySettings s_plain = new() { Type = RepositoryType.Posix, Path = "/backup" };
    private static readonly RepositorySettings s_four = s_plain with { RetentionFull = 4 };

    [Theory]
    [InlineData(ByTime)]
    [InlineData("[global]\nrepo1-retention-full=4\n[main]\nrepo1-retention-full-type=time\n")]
    [InlineData("[global:backup]\nrepo1-retention-full=9\n[main:expire]\nrepo1-retention-full-type=time\n")]
    [InlineData("[global:backup]\nrepo1-retention-full=4\n")]
    [InlineData("[global]\nretention-full=9\n")]
    public void A_number_of_backups_fails_the_comparison_until_it_is_in_effect_with_its_type(string host)
    {
        var merged = Merge(host, s_four);

        Assert.Equal(CheckStatus.Fail, Compare(host, s_four)[0].Status);
        Assert.Equal(CheckStatus.Pass, Compare($"{merged}", s_four)[0].Status);
        Assert.All(
            ["backup", "expire"],
            command => Assert.Equal(new Retention(4, null, null), Retention.In(merged, "main", 1, command)));
        Assert.Equal(merged.Options.Count, merged.Options.DistinctBy(one => (one.Section, one.Name)).Count());
        Assert.Equal($"{merged}", $"{Merge($"{merged}", s_four)}");
    }

    [Fact]
    public void The_same_number_in_another_unit_is_named_with_both_units()
    {
        var check = Compare(ByTime, s_plain with { RetentionFull = 30 })[0];

        Assert.Equal((CheckStatus.Fail, "30 full backups", "30 days"), (check.Status, check.Expected, check.Actual));
        Assert.Equal(CheckStatus.Pass, Compare(ByTime, s_plain with { RetentionDays = 30 })[0].Status);
    }

    [Fact]
    public void Days_do_not_change_the_unit_of_another_stanza()
    {
        var merged = Merge("[global]\n[other]\nrepo1-retention-full=2\n", s_plain with { RetentionDays = 30 });

        Assert.Equal(new Retention(null, 30, null), Retention.In(merged, "main", 1));
        Assert.Equal(new Retention(2, null, null), Retention.In(merged, "other", 1));
    }

    [Theory]
    [InlineData("[global]\nrepo1-path=/old\n[other]\npg1-path=/other\n")]
    [InlineData("[global]\n[other]\npg1-path=/other\nrepo1-path=/old\n")]
    public void Another_stanza_keeps_its_repositories_and_their_encryption(string host)
    {
        ConfigurationEntry[] entries =
        [
            new("global", "repo1-path", "/new", "", false),
            new("global", "repo1-cipher-type", "aes-256-cbc", "", false),
            new("global", "repo2-path", "/second", "", false),
        ];

        var merged = ConfigurationMerge.Of(host, "", "main", entries);

        Assert.Equal(["/old", null, null], entries.Select(entry => entry.ValueIn(merged, "other")));
        Assert.Equal(entries.Select(entry => entry.Value), entries.Select(entry => entry.ValueIn(merged, "main")));
    }

    [Theory]
    [InlineData("shared", "new")]
    [InlineData("own", "old")]
    public void Another_stanza_gets_a_new_key_only_for_the_same_bucket(string bucket, string key)
    {
        const string Host = "[global]\nrepo1-s3-bucket=shared\nrepo1-s3-key=old\n[other]\npg1-path=/other\n";
        ConfigurationEntry[] entries =
            [new("global", "repo1-s3-bucket", bucket, "", false), new("global", "repo1-s3-key", "new", "", false)];

        Assert.Equal(key, ConfigurationMerge.Of(Host, "", "main", entries).InEffect("other", null, "repo1-s3-key"));
    }

    [Fact]
    public void An_option_is_set_in_the_section_that_overrides_the_others()
    {
        var merged = Merge("[global]\nrepo1-path=/backup\n[main]\nrepo-path=/old\ndb-path=/data\n", s_plain);

        Assert.Equal("/backup", merged.InEffect("main", "archive-push", "repo1-path"));
        Assert.Single(merged.Options, option => option.Name == "pg1-path");
    }

    [Theory]
    [InlineData("", null, "zst", "3")]
    [InlineData("compress=n", null, null, null)]
    [InlineData("compress-level=9", null, null, "9")]
    [InlineData("compress-type=lz4", null, "lz4", null)]
    [InlineData("compress-type=zst\ncompress-level=19", "gz", "gz", null)]
    [InlineData("compress-level=9", "zst", "zst", "3")]
    public void A_compression_level_stays_with_its_algorithm(string host, string? stated, string? type, string? level)
    {
        var merged = Merge($"[global]\n{host}\n", s_plain, new() { CompressType = stated });

        Assert.Equal((type, level), (merged.Find("global", "compress-type"), merged.Find("global", "compress-level")));
    }

    [Fact]
    public void Removed_settings_and_a_lost_retention_are_named()
    {
        var host = ConfigurationText.Parse(
            $"{ByTime}process-max=8\nstart-fast=y\n[main]\nrepo1-path=/old\n[other]\npg1-path=/other\n");
        var entries = Entries(s_plain);

        var losses = new ConfigurationLosses(host, ConfigurationContent.Whole(entries), "main");

        Assert.Equal(
            [
                "[global] repo1-retention-full", "[global] repo1-retention-full-type", "[global] process-max",
                "[other] pg1-path",
            ],
            losses.Removed(entries));
        Assert.Contains("loses its retention of 30 days", losses.OfRetention(1).Single(), StringComparison.Ordinal);
    }

    [Theory]
    [InlineData("[global]\nrepo1-path=/old\n[main]\npg1-path=/data\n", "repo1-path changes from /old to /backup")]
    [InlineData("[main]\nrepo-path=/old\n", "repo1-path changes from /old to /backup")]
    [InlineData("[main]\nrepo1-path=/backup/\n", null)]
    [InlineData("[global]\nrepo1-path=/var/lib/pgbackrest\n", null)]
    [InlineData("", null)]
    public void Another_path_for_the_repository_of_a_configured_stanza_is_named(string host, string? expected)
    {
        var losses = new ConfigurationLosses(ConfigurationText.Parse(host), Merge(host, s_plain), "main");

        Assert.Equal(expected, losses.OfLocation(1).SingleOrDefault()?.Split(". ")[0]);
    }

    [Theory]
    [InlineData("repo2-s3-bucket")]
    [InlineData("repo2-azure-container")]
    [InlineData("repo2-gcs-bucket")]
    [InlineData("repo2-sftp-host")]
    public void Another_bucket_or_host_is_named_for_its_repository(string option)
    {
        var losses = new ConfigurationLosses(With("old"), With("new"), "main");

        Assert.Equal($"{option} changes from old to new", Assert.Single(losses.OfLocation(2)).Split(". ")[0]);
        Assert.Empty(losses.OfLocation(1));

        ConfigurationText With(string value) => ConfigurationText.Parse($"[main]\n{option}={value}\n");
    }

    [Fact]
    public void A_change_of_the_unit_is_no_removal()
    {
        var losses = new ConfigurationLosses(ConfigurationText.Parse(ByTime), Merge(ByTime, s_four), "main");

        Assert.Empty(losses.Removed(Entries(s_four)));
    }

    [Theory]
    [InlineData("[global]\nrepo2-path=/two\n[main]\npg1-path=/data\n", 1)]
    [InlineData("[other]\nrepo2-path=/two\n[main]\npg1-path=/data\n", 0)]
    [InlineData("[global]\nrepo2-path=/two\n", 0)]
    public void A_repository_that_a_configured_stanza_loses_is_named(string host, int count)
    {
        var whole = ConfigurationContent.Whole(Entries(s_plain));

        Assert.Equal(count, new ConfigurationLosses(ConfigurationText.Parse(host), whole, "main").OfRepositories()
            .Count(loss => loss.StartsWith("repo2 ", StringComparison.Ordinal)));
    }

    [Theory]
    [InlineData("repo1-retention-archive=4", false)]
    [InlineData("repo1-retention-archive=2", true)]
    [InlineData("retention-archive=4\nretention-archive-type=incr", true)]
    [InlineData("repo1-retention-archive-type=diff\nrepo1-retention-diff=3", true)]
    [InlineData("repo1-retention-archive-type=diff", false)]
    public void WAL_that_expires_before_its_backups_is_a_warning(string options, bool warns) => Assert.Equal(
        warns,
        Compare($"[global]\nrepo1-retention-full=4\n{options}\n", s_four).Any(one => one.Status == CheckStatus.Warn));

    [Fact]
    public void A_variable_conflicts_only_with_what_the_topology_states()
    {
        var variables = new Dictionary<string, string>
        {
            ["PGBACKREST_REPO1_RETENTION_FULL_TYPE"] = "time",
            ["PGBACKREST_REPO1_PATH"] = "/backup",
            ["PGBACKREST_PROCESS_MAX"] = "9",
            ["PGBACKREST_DB_PATH"] = "/other",
        };

        Assert.Equal(
            ["PGBACKREST_REPO1_RETENTION_FULL_TYPE", "PGBACKREST_DB_PATH"],
            PgBackRestEnvironment.Conflicts(variables, Entries(s_four)));
    }

    private static List<DrCheck> Compare(string host, RepositorySettings repository) =>
        [.. RetentionComparison.Of("a", repository, PgBackRestFile.Parse(host, "main"))];

    private static ConfigurationText Merge(
        string host, RepositorySettings repository, PgBackRestOptions? options = null) =>
        ConfigurationMerge.Of(host, "", "main", Entries(repository, options));

    private static IReadOnlyList<ConfigurationEntry> Entries(
        RepositorySettings repository, PgBackRestOptions? options = null) => ConfigurationContent.Of(
        new PgBackRestSettings { Stanza = "main", Repository = repository, Options = options ?? new() },
        new PostgresSettings { Version = 17 },
        new ConfigurationPlace([repository], [], [new(null, null, "/data")]),
        (_, _) => "");
}
