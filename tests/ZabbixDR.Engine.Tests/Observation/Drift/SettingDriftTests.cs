using ZabbixDR.Engine.Nodes.Secrets;
using ZabbixDR.Engine.Observation;
using ZabbixDR.Engine.Observation.Drift;
using ZabbixDR.Engine.Recovery.Steps.Hosts;
using ZabbixDR.Engine.Status;
using ZabbixDR.Engine.Tests.Recovery.Copy.Drill;
using static ZabbixDR.Engine.Tests.Observation.SampleDeployment;
using static ZabbixDR.Engine.Tests.Recovery.SamplePlanning;

namespace ZabbixDR.Engine.Tests.Observation.Drift;

public sealed class SettingDriftTests
{
    private const string Zabbix = "zbx-siteB";

    private static readonly SampleFiles s_old = new();
    private static readonly SampleFiles s_moved = new() { Repositories = ["/mnt/new"] };
    private static readonly SampleFiles s_rotated = new() { Password = "second-secret" };

    [Fact]
    public async Task A_moved_repository_is_refused_with_both_paths_and_the_commands_that_correct_the_file()
    {
        var refusal = Refuse(await StateAsync(s_moved, [], s_old, A, B), RebuildAgreements.AllFiles);

        Assert.Contains(
            $"{A}, {B}: repository 1 is posix /mnt/new in the topology file, but posix /mnt/backup in the archive",
            refusal);
        Assert.Contains($"Restore-DrConfiguration -Node '{A}','{B}' -Path '{SampleFiles.PgBackRest}'", refusal);
        Assert.Contains($"Install-PgBackRestConfiguration -Node '{A}','{B}' -Merge", refusal);
    }

    [Fact]
    public async Task A_move_to_another_NFS_server_is_found_although_the_path_has_stayed()
    {
        var topology = With(new()
        {
            Type = RepositoryType.Nfs,
            Path = "/mnt/backup",
            Mount = "/mnt/backup",
            Server = "nas-2",
            Export = "/backup",
        });

        var state = StateOf(topology).With(new() { Archived = await s_old.ArchivedAsync(topology, A) });

        Assert.Contains(
            "nas-2:/backup in the topology file, but nas-1:/backup in the archive",
            Refuse(state, RebuildAgreements.AllFiles));
    }

    [Theory]
    [InlineData("store-a:9000", null)]
    [InlineData("store-b:9000", "ConfigurationArchiveDiffers")]
    public async Task Another_endpoint_on_the_primary_counts_only_if_it_has_changed_since(string earlier, string? error)
    {
        var topology = With(new() { Type = RepositoryType.S3, Path = "/mnt/backup", Bucket = "b", Endpoint = "store" });

        var state = StateOf(topology).With(new()
        {
            Hosts = await At("store-a:9000").OnHostsAsync(topology, A),
            HostsInArchive = await At(earlier).ArchivedAsync(topology, A),
            Archived = await At("store-b:9000").ArchivedAsync(topology, B),
        });

        Assert.Equal(error, ((DrException?)Record.Exception(() => state.Drift.Require(RebuildAgreements.Joining)))?.Id);

        static SampleFiles At(string endpoint) =>
            s_old.With("[global]", $"[global]\nrepo1-type=s3\nrepo1-s3-bucket=b\nrepo1-s3-endpoint={endpoint}");
    }

    [Fact]
    public async Task The_pooler_s_copy_of_a_hash_agrees_and_the_password_of_another_client_stops_no_rebuild()
    {
        var topology = s_old.Topology with { Pooler = new() };

        var state = StateOf(topology).With(new()
        {
            Hosts = await s_old.OnHostsAsync(topology, Zabbix),
            Archived = await s_old.ArchivedAsync(topology, B),
            RoleHashes = new Dictionary<string, Secret>
            {
                ["zabbix"] = new(SampleFiles.Verifier),
                ["reports"] = new(SampleFiles.Verifier),
            },
        });

        var found = Assert.Single(state.Drift.Differences);
        Assert.Equal(("PgBouncer's password for reports", Agreement.Other), (found.Name, found.Subject));
    }

    [Fact]
    public async Task While_the_host_runs_the_cure_is_a_new_archive() => Assert.Contains(
        "Run Backup-DrConfiguration", Refuse(await StateAsync(s_moved, [A], s_old, A), RebuildAgreements.Joining));

    [Fact]
    public async Task A_refusal_names_a_password_and_shows_neither_value()
    {
        var refusal = Refuse(await StateAsync(s_rotated, [A], s_old, B), RebuildAgreements.Joining);

        Assert.Contains($"Patroni's replication password in the archive is not the one on {A}", refusal);
        Assert.DoesNotContain("-secret", refusal);
    }

    // printf '%s' first-secretzabbix | md5sum
    [Theory]
    [InlineData("md5fd274cbbed6d62edfe269187aeafb88b", 0)]
    [InlineData("md500000000000000000000000000000000", 1)]
    public async Task The_database_decides_between_two_passwords(string hash, int differences)
    {
        var state = await StateAsync(s_rotated, ["zbx-siteA"], s_old, Zabbix);

        var roles = new Dictionary<string, Secret> { ["zabbix"] = new(hash) };

        Assert.Equal(differences, state.With(state.Descriptions with { RoleHashes = roles }).Drift.Differences.Count);
    }

    [Fact]
    public async Task A_certificate_of_a_replaced_CA_is_refused_although_both_CAs_have_the_same_name()
    {
        var renewed = new SampleFiles { Certificates = SampleFiles.Issue(daysLeft: 30) };

        var refusal = Refuse(await StateAsync(renewed, ["etcd-1"], s_old, B), RebuildAgreements.Joining);

        Assert.Matches(
            "the certificate /pki/own.crt in the archive .* does not fit the CA /pki/ca.crt on etcd-1", refusal);
    }

    [Fact]
    public async Task A_further_CA_in_the_bundle_is_no_difference()
    {
        var (authority, leaf) = s_old.Certificates;
        var both = new SampleFiles { Certificates = ($"{SampleFiles.Issue(30).Authority}\n{authority}", leaf) };

        Assert.Empty((await StateAsync(both, ["etcd-1"], s_old, B)).Drift.Differences);
    }

    [Theory]
    [InlineData("/17/main", "/17/main/")]
    [InlineData("scope: sample", "scope: sample\nnamespace: service/")]
    [InlineData("repo1-path=/mnt/backup", "repo-path = /mnt/backup/")]
    [InlineData("[global]", "[global]\nrepo1-type=azure")]
    [InlineData("[global]", "[global]\nrepo1-cipher-type=aes-256-cbc\nrepo1-cipher-pass=own")]
    [InlineData("\n", "\r\n")]
    public async Task Another_spelling_or_an_option_that_the_topology_lacks_stops_no_rebuild(string old, string text)
    {
        var state = await StateAsync(s_old, [], s_old.With(old, text), A);

        Assert.Null(Record.Exception(() => state.Drift.Require(RebuildAgreements.AllFiles)));
    }

    [Theory]
    [InlineData(Zabbix, "DBPassword", "# DBPassword")]
    [InlineData(B, "scope: sample", "scope: [")]
    [InlineData(B, "scope: sample", "scope: other")]
    public async Task The_file_of_a_package_a_damaged_one_or_a_foreign_one_is_not_kept(
        string node, string old, string text)
    {
        var state = await StateAsync(s_rotated, [A, "zbx-siteA"], s_old, node);

        var own = await s_rotated.With(old, text).ArchivedAsync(state.Topology, node);

        Assert.Null(ArchivedSettings.WithCorrection(state, own[0]));
    }

    [Fact]
    public async Task A_file_that_the_primary_confirms_is_kept_although_the_topology_is_as_old_as_the_archive()
    {
        var state = await StateAsync(s_old, [], s_old, B);
        state = state.With(state.Descriptions with { Hosts = await s_moved.OnHostsAsync(state.Topology, A) });

        var corrected = ArchivedSettings.WithCorrection(state, (await s_moved.ArchivedAsync(state.Topology, B))[0]);

        Assert.Contains($"posix /mnt/new on {A}", Refuse(state, RebuildAgreements.Joining));
        Assert.Null(Record.Exception(() => corrected!.Drift.Require(RebuildAgreements.Joining)));
    }

    [Fact]
    public void The_backup_shows_an_upgrade_that_neither_the_topology_nor_the_archive_has()
    {
        DeploymentState state = Healthy;
        var set = DrillSamples.Set("set", Now) with { DatabaseVersion = "18" };

        Assert.Contains(
            "17 in the topology file, but 18 in the backup set",
            Refuse(state.With(new() { Set = set }), RebuildAgreements.Database));
    }

    [Fact]
    public void Settings_that_were_late_do_not_count_as_agreeing()
    {
        DeploymentState state = Healthy;
        var late = new NodeSettings(state.Server(A).Node, []) { Unread = [("node.reachable", SampleAnswers.Silence)] };

        Assert.Equal(
            SampleAnswers.Silence.Message, Refuse(state.With(new() { Hosts = [late] }), RebuildAgreements.Database));
    }

    [Theory]
    [InlineData("inactive", "systemctl start patroni")]
    [InlineData("failed", $"Restore-DrSite -Node {B}")]
    public void A_standby_that_lacks_only_its_data_is_started_before_it_is_rebuilt(string unit, string next)
    {
        var state = (Healthy with { Bare = [B] }).WhereNode(
            B, node => node with { Services = [node.Services[0] with { IsConfigured = true, ActiveState = unit }] });

        Assert.EndsWith(next, ScenarioRules.Of(state).Next);
    }

    private static DrTopology With(RepositorySettings repository) =>
        s_old.Topology with { PgBackRest = s_old.Topology.PgBackRest! with { Repository = repository } };

    private static DeploymentState StateOf(DrTopology topology) => new(Healthy.Readings with { Topology = topology });

    private static string Refuse(DeploymentState state, NeededAgreements needs) =>
        Assert.Throws<DrException>(() => state.Drift.Require(needs)).Message;

    private static async Task<DeploymentState> StateAsync(
        SampleFiles now, string[] hosts, SampleFiles archive, params string[] lost) =>
        StateOf(now.Topology).With(new()
        {
            Hosts = await now.OnHostsAsync(now.Topology, hosts),
            Archived = await archive.ArchivedAsync(now.Topology, lost),
        });
}
