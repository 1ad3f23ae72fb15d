using ZabbixDR.Engine.Etcd.Config;
using ZabbixDR.Engine.Recovery.Steps.Etcd;
using ZabbixDR.Engine.Recovery.Steps.Files;
using ZabbixDR.Engine.Tests.Nodes;

namespace ZabbixDR.Engine.Tests.Etcd.Config;

/// <summary>How a member is started, by its unit and the files that this names, and how a run changes that.</summary>
public sealed class EtcdMemberConfigTests
{
    private const string Environment = "/etc/default/etcd";
    private const string File = "/etc/etcd/etcd.yml";
    private const string Unit = "[Service]\nUser=etcd\nEnvironment=DAEMON_ARGS= ETCD_DATA_DIR=/var/lib/etcd/default\n"
        + "EnvironmentFile=-/etc/default/%p\n";
    private const string Variables =
        """
        # a comment
        ETCD_NAME="etcd-1"
        ETCD_INITIAL_CLUSTER=etcd-2=https://10.77.2.12:2380,etcd-1=https://10.77.1.11:2380
        ETCD_INITIAL_ADVERTISE_PEER_URLS=https://10.77.1.11:2380
        """;

    private const string Settings =
        """
        # as etcd.conf.yml.sample has it
        name: 'etcd-2'
        data-dir: /var/lib/etcd/other/
        initial-advertise-peer-urls: https://10.77.2.12:2380
        initial-cluster: etcd-1=https://10.77.1.11:2380,etcd-2=https://10.77.2.12:2380
        quota-backend-bytes: 0
        client-transport-security:
          cert-file: /etc/etcd/server.crt
        """;

    [Theory]
    [InlineData("/usr/bin/etcd --data-dir '/srv/my etcd' --wal-dir=/srv/wal")]
    [InlineData("/usr/bin/etcd --auto-tls \\\n# a comment\n  -data-dir=\"/srv/my etcd\" \\\n  -wal-dir /srv/wal")]
    [InlineData("/usr/bin/etcd $A --data-dir=${B}\nEnvironment='A=--wal-dir /srv/wal' \"B=/srv/my etcd\"")]
    [InlineData("/bin/bash -c 'GOMAXPROCS=$(nproc) ETCD_WAL_DIR=/srv/wal /usr/bin/etcd --data-dir=\"/srv/my etcd\"'")]
    [InlineData("/usr/bin/etcd '--data-dir=my etcd' --wal-dir ./wal/\nWorkingDirectory=/srv")]
    public async Task Variables_and_flags_are_read(string start)
    {
        var config = await ReadAsync(start, (Environment, Variables));

        Assert.Equal(
            ("etcd-1", "etcd", "/srv/my etcd", null, "/srv/wal", "/usr/bin/etcd"),
            (config.Name, config.User, config.DataDirectory, config.ConfigFile, config.WalDirectory, config.Program));
        Assert.Equal(["etcd-1", "etcd-2"], config.MemberNames);
    }

    [Fact]
    public async Task Variables_that_the_unit_itself_sets_may_have_quotes_and_specifiers()
    {
        var config = await ReadAsync(
            "/usr/bin/etcd\nEnvironment=ETCD_NAME=%l-%m \"ETCD_INITIAL_ADVERTISE_PEER_URLS=https://[fd00::1]:2380\"");

        Assert.Equal("host-1f3a=https://[fd00::1]:2380", config.OwnEntry);
    }

    [Theory]
    [InlineData("/bin/sh -c '/bin/etcd --name $(hostname)'")]
    [InlineData("/bin/sh -c '. /etc/paths; /bin/etcd --data-dir $DATA/etcd'")]
    [InlineData("/bin/etcd --name %b")]
    public async Task A_needed_setting_that_is_computed_at_the_start_is_not_guessed(string start) => Assert.Equal(
        "EtcdConfigUnsupported",
        (await Assert.ThrowsAsync<DrException>(() => ReadAsync(start, (Environment, Variables)))).Id);

    [Theory]
    [InlineData("")]
    [InlineData($"/usr/lib/systemd/system/etcd.service\0{Unit}ExecStart=/usr/bin/etcd\0")]
    [InlineData("/run/systemd/system/etcd.service.d/zabbixdr-1.conf\0[Service]\nEnvironment=\0")]
    public async Task The_unit_of_an_archive_counts_whatever_the_new_host_has(string onHost)
    {
        var archive = new Dictionary<string, string>
        {
            ["/etc/systemd/system/etcd.service.d/file.conf"] = $"[Service]\nEnvironment=ETCD_CONFIG_FILE={File}",
            ["/etc/systemd/system/etcd.service"] = "[Service]\nExecStart=/usr/local/bin/etcd",
            [File] = Settings,
        };

        var config = await EtcdMemberConfig.ReadAsync(
            Member(("etcd.service", $"host\0{onHost}")),
            "etcd",
            archive.Keys,
            path => Task.FromResult(archive.GetValueOrDefault(path)),
            CancellationToken.None);

        Assert.Equal(
            ("etcd-2", "root", "/usr/local/bin/etcd", "/etc/etcd/server.crt"),
            (config.Name, config.User, config.Program, config.Certificates.CertFile));
    }

    [Theory]
    [InlineData("/usr/bin/etcd --config-file=/etc/etcd/etcd.yml", "")]
    [InlineData("/usr/bin/etcd --config-file /etc/etcd/etcd.yml --name=ignored", "")]
    [InlineData("/usr/bin/etcd", "\nETCD_CONFIG_FILE=/etc/etcd/etcd.yml")]
    public async Task Beside_a_file_neither_counts(string start, string variable)
    {
        var config = await ReadAsync(start, (Environment, Variables + variable), (File, Settings));

        Assert.Equal(
            (File, "etcd-2", "/var/lib/etcd/other", "https://10.77.2.12:2380", null),
            (config.ConfigFile, config.Name, config.DataDirectory, config.PeerUrls, config.WalDirectory));
    }

    [Theory]
    [InlineData("/bin/etcd --auto-tls", null, "ETCD_INITIAL_CLUSTER=all")]
    [InlineData(
        "/bin/etcd --initial-cluster-state new --cors '5%% $$x' --auto-tls",
        "/bin/etcd \"--cors=5%% $$x\" --auto-tls=true",
        "ETCD_INITIAL_CLUSTER_STATE=existing")]
    [InlineData(
        "/bin/sh -c '. /etc/tls; exec /bin/etcd --discovery-srv example.org --cors $(hostname -i)'",
        "/bin/sh -c \". /etc/tls; exec /bin/etcd   --cors $$(hostname -i)\"",
        "ETCD_DISCOVERY_SRV=")]
    [InlineData("sh -c '/bin/etcd $A'\nEnvironment=A=--initial-cluster=a", "/bin/etcd", "ETCD_INITIAL_CLUSTER=all")]
    [InlineData($"/bin/etcd --config-file {File}", "/bin/etcd", "ETCD_CONFIG_FILE=/run/zabbixdr-one.yml")]
    [InlineData($"/bin/etcd\nEnvironment=ETCD_CONFIG_FILE={File}", null, "ETCD_CONFIG_FILE=/run/zabbixdr-one.yml")]
    public async Task A_member_joins_whichever_form_its_settings_have(string start, string? command, string variable)
    {
        var config = await ReadAsync(start, (Environment, Variables), (File, Settings));

        var settings = JoinMember.Plan(new MemberToRejoin(Member(), "etcd.service", config, "one"), "all").Settings!;

        Assert.Equal(command, settings.Command);
        Assert.Contains(variable, settings.VariablesText().Split('\n'));
    }

    [Theory]
    [InlineData("/srv/wal", "/var/lib/etcd/other/member /srv/wal")]
    [InlineData("/var/lib/etcd/other/member/wal", "/var/lib/etcd/other/member")]
    public async Task A_WAL_directory_is_moved_aside_with_the_data(string wal, string moved)
    {
        var config = await ReadAsync($"/usr/bin/etcd --config-file={File}", (File, $"{Settings}\nwal-dir: {wal}\n"));

        var steps = new MemberToRejoin(Member(), "etcd.service", config, "one").MoveAside("").Cast<MoveDataAside>();

        Assert.Equal(moved.Split(' '), steps.DistinctBy(step => step.Mark).Select(step => step.Member));
    }

    [Theory]
    [InlineData("name: [", "EtcdConfigFileUnreadable", "line ")]
    [InlineData("- name", "EtcdConfigFileUnreadable", "not a mapping")]
    [InlineData("name: etcd-2", "EtcdConfigIncomplete", "does not set data-dir")]
    [InlineData("force-new-cluster: true", "EtcdConfigUnsupported", "each start removes")]
    [InlineData(null, "EtcdConfigFileUnreadable", "there is no such file")]
    public async Task An_unusable_file_is_reported_and_not_quoted(string? settings, string id, string said)
    {
        (string, string)[] files = settings is null ? [] : [(File, settings)];
        var error = await Assert.ThrowsAsync<DrException>(
            () => ReadAsync("/usr/bin/etcd --config-file=/etc/etcd/etcd.yml", files));

        Assert.Equal((id, "etcd-1"), (error.Id, error.Node));
        Assert.Contains(said, error.Message, StringComparison.Ordinal);
        Assert.Contains(File, error.Message, StringComparison.Ordinal);
    }

    private static Task<EtcdMemberConfig> ReadAsync(string start, params (string Path, string Text)[] files) =>
        EtcdMemberConfig.ReadAsync(
            Member([
                .. files,
                ("etcd.service", $"host.test 1f3a\0/etc/systemd/system/etcd.service\0{Unit}ExecStart={start}\0"),
            ]),
            "etcd.service",
            CancellationToken.None);

    private static TextNode Member(params (string Path, string Text)[] files) =>
        new(new DrTopologyNode("etcd-1", "A", "local", null, [NodeRole.Etcd]), files);
}
