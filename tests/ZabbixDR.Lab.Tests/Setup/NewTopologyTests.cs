namespace ZabbixDR.Lab.Tests;

[Collection(LabTestGroup.Name)]
public sealed class NewTopologyTests : IDisposable
{
    private const string Discover =
        """
        param($path, $folder, $node) New-DrTopology $path -FromNode $node -User zabbixdr -IdentityFile "$folder/id_ed25519" -KnownHostsFile "$folder/known_hosts" -SecretDirectory ([IO.Path]::GetDirectoryName($path)) -Name found -Verbose 4>&1
        """;

    private readonly LabFixture _fixture;
    private readonly string _folder = Directory.CreateTempSubdirectory("zabbixdr-found-").FullName;
    private readonly string _path;

    public NewTopologyTests(LabFixture fixture)
    {
        _fixture = fixture;
        _path = Path.Combine(_folder, "zabbixdr.yaml");
    }

    public void Dispose() => Directory.Delete(_folder, recursive: true);

    [Fact]
    public async Task One_node_tells_the_whole_deployment_and_none_of_its_secrets()
    {
        var run = await WithoutLocalLoginAsync();

        var text = File.ReadAllText(_path);
        Assert.All(await TopologyComparisonTests.SecretsAsync(_fixture.Lab), secret => Assert.DoesNotContain(
            secret, text + string.Join('\n', run.Output) + string.Join('\n', run.Warnings), StringComparison.Ordinal));
        Assert.Equal(
            UnixFileMode.UserRead | UnixFileMode.UserWrite | UnixFileMode.GroupRead, File.GetUnixFileMode(_path));
        var found = Found(run);
        Assert.Equal(("found", _path), (found.Name, found.Path));
        Assert.Equal(
            _fixture.Lab.Hosts.Select(host => (NameOf(host.Name), host.Site, host.Address)).Order(),
            found.Nodes.Select(node => (node.Name, node.Site, node.Address)).Order());
        var etcd = await _fixture.Lab.ExecCheckedAsync(
            "etcd-1", "sh", "-c", "etcdctl member list | cut -d, -f3 | tr -d ' ' | sort");
        Assert.Equal(
            etcd.Output.Trim().Split('\n'),
            found.NodesWith(NodeRole.Etcd).Select(node => node.Name).Order(StringComparer.Ordinal));
        Assert.Equal($"file:{_folder}/BACKUP_ENCRYPTION_KEY", $"{found.PgBackRest!.CipherPass}");
        Assert.Equal(
            ("root", AccessRoute.Ssh, _fixture.Lab.HostPaths.EtcdData),
            (found.Etcd!.User, found.Etcd.Via, found.Etcd.DataDirectory));
        var own = Assert.Single(_fixture.Session.Run("Get-DrTopology").Require().As<DrTopology>());
        Assert.Equal(own.Sites.Select(site => site.Database), found.Sites.Select(site => site.Database));
        Assert.Equal((own.Pooler, own.Patroni!.RestUser), (found.Pooler, found.Patroni!.RestUser));

        string NameOf(string host) => host.StartsWith('z') ? _fixture.Lab.Plan.HaNodeName(host) : host;
    }

    [Fact]
    [Trait("Category", "Extended")]
    public void What_was_discovered_works_with_its_secrets_and_each_wrong_one_is_named()
    {
        var found = Found(FromNode("10.77.2.22").Require());
        var secrets = new (SecretReference? Place, string File, string Check)[]
        {
            (found.Etcd!.Password, "etcd-root-password", "etcd.login"),
            (found.Patroni!.RestPassword, "patroni-rest-password", "patroni.login"),
            (found.PgBackRest!.CipherPass, "pgbackrest-cipher-pass", "pgbackrest.config.secret"),
        }.Where(secret => secret.Place is not null).ToList();
        secrets.ForEach(one => File.Copy(Path.Combine(_fixture.Lab.OperatorFolder, one.File), one.Place!.Name));

        Assert.All(Test(), check => Assert.True(check.Status == CheckStatus.Pass, $"{check}"));
        _fixture.Session.Run("param($t) Save-EtcdSnapshot -Topology $t", _path).Require();

        secrets.ForEach(secret => File.WriteAllText(secret.Place!.Name, "wrong"));
        Assert.Equal(
            secrets.Select(secret => secret.Check),
            Test().Where(check => check.Status == CheckStatus.Fail).Select(check => check.Id).Distinct().Order());

        IReadOnlyList<DrCheck> Test() =>
            _fixture.Session.Run("param($t) Test-DrTopology -Topology $t", _path).Require().As<DrCheck>();
    }

    [Fact]
    public async Task With_certificates_beside_the_file_SSH_is_chosen_only_for_a_closed_port_and_proxies_are_found()
    {
        var (lab, leader) = (_fixture.Lab, await _fixture.Lab.LeaderAsync());
        Directory.CreateSymbolicLink(Path.Combine(_folder, "etcd"), Path.Combine(lab.OperatorFolder, "etcd"));
        var isOld = await lab.QueryAsync(leader, "zabbix", "SELECT to_regclass('proxy') IS NULL") == "t";
        var (table, id, columns, mode) = isOld
            ? ("hosts", "hostid", "host, status, proxy_address", 5)
            : ("proxy", "proxyid", "name, operating_mode, allowed_addresses", 0);
        await lab.QueryAsync(leader, "zabbix", $"INSERT INTO {table} ({id}, {columns}) VALUES "
            + $"(91001, 'proxy-siteA', {mode}, ''), (91002, 'far away', {mode}, '10.77.1.99') ON CONFLICT DO NOTHING");
        try
        {
            var run = FromNode(lab.Hosts.Single(host => host.Name == leader).Address).Require();

            var found = Found(run);
            Assert.Equal(lab.Plan.Generation.IsReference ? AccessRoute.Ssh : AccessRoute.Direct, found.Etcd!.Via);
            Assert.Contains("10.77.1.31", found.NodesWith(NodeRole.Proxy).Select(node => node.Address));
            Assert.Equal(lab.Hosts.Count, found.Nodes.Count);
            Assert.Contains(run.Warnings, text => text.Contains("far away is left out", StringComparison.Ordinal));
        }
        finally
        {
            await lab.QueryAsync(leader, "zabbix", $"DELETE FROM {table} WHERE {id} IN (91001, 91002)");
        }
    }

    [Fact]
    [Trait("Category", "Extended")]
    [Trait(TestRun.GenerationTrait, "plain")]
    public async Task Where_etcd_advertises_a_port_for_HTTP_alone_both_ports_are_found_and_used()
    {
        var lab = _fixture.Lab;
        await Task.WhenAll(lab.Plan.WithRole(LabPlan.EtcdRole).Select(host => lab.ExecCheckedAsync(
            host.Name,
            "sh",
            "-ec",
            "sed -i '/^ETCD_LISTEN_CLIENT_URLS/ { h; s/_URLS/_HTTP_URLS/p; g; s/:2379/:2381/g }' $0; "
                + "systemctl restart etcd",
            lab.HostPaths.EtcdFile)));
        try
        {
            await Wait.UntilAsync("a leader", TimeSpan.FromMinutes(1), async stop =>
                await lab.Health.LeaderAsync(stop) is null ? "none" : null, default);
            var etcd = Found(FromNode("10.77.1.21").Require()).Etcd!;
            File.Copy(Path.Combine(lab.OperatorFolder, "etcd-root-password"), etcd.Password!.Name);
            var direct = _fixture.TopologyWith("\netcd:\n", "\netcd:\n  clientPort: 2381\n  httpPort: 2379\n");

            Assert.Equal((2381, 2379), (etcd.ClientPort, etcd.HttpPort));
            Assert.All([_path, direct], topology => Assert.Equal(3, _fixture.Session
                .Run("param($t) Test-EtcdEndpoint -Topology $t", topology).Require().As<EtcdEndpoint>()
                .Count(member => member is { State: EtcdEndpointState.Healthy, Quota: > 0 })));
        }
        finally
        {
            await lab.ResetAsync();
        }
    }

    // As Patroni reads it: TLS merged in from another place, the paths from a second file, the name from
    // the unit's environment.
    [Fact]
    [Trait("Category", "Extended")]
    public async Task A_configuration_in_several_files_with_merged_mappings_is_read_whole()
    {
        await _fixture.Lab.ExecCheckedAsync("pg-siteB", "sh", "-ec", """
            install -d -o postgres /etc/patroni/conf.d /etc/systemd/system/patroni.service.d
            python=$(sed -n '1s/^#! *//p' /usr/bin/patroni)
            $python - "$0" <<'END'
            import sys, yaml
            c = yaml.safe_load(open(sys.argv[1]))
            tls = {key: c['etcd3'].pop(key) for key in ('cacert', 'cert', 'key', 'protocol')}
            paths = {'postgresql': {'data_dir': c['postgresql'].pop('data_dir')}}
            text = yaml.safe_dump({'x-tls': 0, **c}, sort_keys=False)
            text = text.replace('x-tls: 0\n', 'x-tls: &tls ' + yaml.safe_dump(tls, default_flow_style=True, width=1000)).replace('etcd3:\n', 'etcd3:\n  <<: *tls\n')
            open('/etc/patroni/conf.d/10-all.yml', 'w').write(text)
            open('/etc/patroni/conf.d/20-paths.yml', 'w').write(yaml.safe_dump(paths))
            END
            chown postgres /etc/patroni/conf.d/*
            printf '[Unit]\nConditionPathExists=\n[Service]\nExecStart=\nExecStart=/usr/bin/patroni /etc/patroni/conf.d\n' >/etc/systemd/system/patroni.service.d/folder.conf
            systemctl daemon-reload
            systemctl restart --no-block patroni
            """, _fixture.Lab.HostPaths.PatroniFile);
        try
        {
            await _fixture.Lab.WaitHealthyAsync();
            var found = Found(FromNode("10.77.2.22").Require());

            Assert.Equal("/etc/patroni/conf.d", found.Patroni!.ConfigFile);
            Assert.DoesNotContain("guesses", File.ReadAllText(_path), StringComparison.Ordinal);
            Assert.Equal(
                _fixture.Lab.HostPaths.PostgresData, found.Postgres!.DataDirectory);
            Assert.Equal(3, found.NodesWith(NodeRole.Etcd).Count());
        }
        finally
        {
            await _fixture.Lab.ExecCheckedAsync(
                "pg-siteB", "sh", "-ec",
                "rm -r /etc/patroni/conf.d /etc/systemd/system/patroni.service.d/folder.conf; systemctl daemon-reload; "
                    + "systemctl restart --no-block patroni");
            await _fixture.Lab.WaitHealthyAsync();
        }
    }

    [Fact]
    public async Task An_etcd_that_cannot_be_asked_is_reported_and_its_names_are_guessed()
    {
        await _fixture.Lab.ExecCheckedAsync("pg-siteA", "mv", "/usr/bin/curl", "/usr/bin/curl.away");
        try
        {
            var run = FromNode("10.77.1.21").Require();

            Assert.Contains(
                run.Warnings,
                warning => warning.Contains("etcd's members could not be listed", StringComparison.Ordinal)
                    && warning.Contains("Install curl", StringComparison.Ordinal));
            Assert.Equal(
                ["10.77.1.11", "10.77.2.12", "10.77.2.13"],
                Found(run).NodesWith(NodeRole.Etcd).Select(node => node.Address));
        }
        finally
        {
            await _fixture.Lab.ExecCheckedAsync("pg-siteA", "mv", "/usr/bin/curl.away", "/usr/bin/curl");
        }
    }

    [Theory]
    [InlineData("10.77.1.11", "PatroniNotFound")]
    [InlineData("10.77.1.99", "HostKeyUnknown,NodeUnreachable")]
    public void A_node_that_has_no_Patroni_or_is_none_is_an_error_and_no_file(string node, string ids)
    {
        var error = FromNode(node).SingleError;

        Assert.Contains(error.FullyQualifiedErrorId.Split(',')[0], ids.Split(','));
        Assert.Equal(node, error.TargetObject);
        Assert.DoesNotContain($"from {node}", error.Exception.Message, StringComparison.Ordinal);
        Assert.False(File.Exists(_path));
    }

    [Fact]
    public void WhatIf_writes_nothing_and_a_file_is_replaced_only_by_force()
    {
        const string Answers = "param($path) New-DrTopology $path -Node @{ Name = 'n'; Site = 'A'; Address = 'local'; "
            + "Roles = 'scratch' }";
        _fixture.Session.Run($"{Answers} -WhatIf", _path).Require();
        Assert.False(File.Exists(_path));

        File.WriteAllText(_path, "mine");
        Assert.StartsWith(
            "TopologyFileExists",
            _fixture.Session.Run(Answers, _path).SingleError.FullyQualifiedErrorId,
            StringComparison.Ordinal);
        Assert.Equal("mine", File.ReadAllText(_path));

        _fixture.Session.Run($"{Answers} -Force", _path).Require();
        Assert.Contains("name: zabbix", File.ReadAllText(_path), StringComparison.Ordinal);
    }

    // Discovers at a node whose pg_hba lacks the peer login, and then runs the command that the warning prints.
    private async Task<ScriptRun> WithoutLocalLoginAsync()
    {
        const string Node = "pg-siteA";
        var (lab, file) = (_fixture.Lab, $"{_fixture.Lab.HostPaths.PostgresConfig}/pg_hba.conf");
        var reload = $"kill -HUP $(head -n 1 {lab.HostPaths.PostgresData}/postmaster.pid)";
        await lab.ExecCheckedAsync(Node, "sh", "-ec", $"sed -i.before '/^local/d; /trust$/d' {file}; {reload}");
        try
        {
            var run = FromNode("10.77.1.21").Require();
            var warning = Assert.Single(run.Warnings, text => text.Contains("pg_hba", StringComparison.Ordinal));
            var refused = Assert.Single(Logins(), check => check.Status == CheckStatus.Fail);
            var command = warning.Split('\n')[^1];
            Assert.EndsWith(command, refused.Remediation, StringComparison.Ordinal);
            await lab.ExecCheckedAsync(Node, "sh", "-ec", command);
            await Wait.UntilAsync("the peer login", TimeSpan.FromMinutes(1), async _ =>
                (await lab.ExecAsync(Node, "grep", "-q", "^local all postgres peer", file)).Succeeded ? null : "none",
                default);
            Assert.All(Logins(), check => Assert.Equal(CheckStatus.Pass, check.Status));
            return run;
        }
        finally
        {
            await lab.ExecCheckedAsync(Node, "sh", "-ec", $"mv {file}.before {file}; {reload}");
        }

        IReadOnlyList<DrCheck> Logins() =>
            _fixture.Session.Run("Test-DrTopology | Where-Object Id -eq postgres.login").Require().As<DrCheck>();
    }

    // Beside it are the verbose lines.
    private static DrTopology Found(ScriptRun run) =>
        Assert.Single(run.Output.Select(item => item.BaseObject).OfType<DrTopology>());

    private ScriptRun FromNode(string node) => _fixture.Session.Run(Discover, _path, _fixture.Lab.OperatorFolder, node);
}
