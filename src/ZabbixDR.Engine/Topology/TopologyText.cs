namespace ZabbixDR.Engine.Topology;

/// <summary>
/// Writes a topology as YAML with comments. <see cref="TopologyReader"/> reads it back as the same topology.
/// </summary>
public static class TopologyText
{
    /// <summary>Creates the text.</summary>
    /// <param name="draft">The topology and its comments.</param>
    public static string Of(TopologyDraft draft)
    {
        var topology = draft.Topology;
        var text = new YamlWriter(Path.GetDirectoryName(topology.Path) ?? "/", draft.Notes);
        var hasSites = topology.Layout().HasSites;
        var parts = hasSites ? "sites, nodes" : "nodes";
        text.Comment($"The deployment: {parts}, roles and paths. Connect-DrDeployment reads this file."
            + " Test-DrTopology compares it with the nodes.");
        text.Comment("Relative paths refer to this file's folder."
            + " A secret is given by its location: env:NAME, file:PATH or vault:NAME.");
        text.Value("version", 1);
        text.Value("name", topology.Name);
        WriteAccess(text, topology.Access);
        if (hasSites)
        {
            WriteSites(text, topology.Sites);
        }

        WriteNodes(text, topology.Nodes, hasSites);
        WritePostgres(text, topology.Postgres);
        WritePooler(text, topology.Pooler);
        WritePatroni(text, topology.Patroni);
        WriteEtcd(text, topology.Etcd);
        PgBackRestYaml.Write(text, topology.PgBackRest);
        WriteZabbix(text, topology.Zabbix, hasSites ? null : topology.Sites[0].Frontend);
        WriteConfiguration(text, topology.Configuration);
        WriteSchedule(text, [.. topology.Schedule.Where(time => hasSites || time.Job != DrScheduledJob.EtcdSnapshot)]);
        ReadinessSection.Write(text, topology.Readiness);
        WriteApproval(text, topology.Approval);
        WriteHooks(text, topology.Hooks);
        MonitoringSection.Write(text, topology.Monitoring);
        WriteObjectives(text, topology.Objectives);
        return text.ToString();
    }

    private static void WriteAccess(YamlWriter text, AccessSettings access)
    {
        const string Comment =
            "How to reach the nodes. Missing settings come from ~/.ssh/config, or are ssh's defaults.";
        text.Section("access", Comment, () =>
        {
            text.Value("user", access.User);
            text.File("identityFile", access.IdentityFile);
            text.Secret("identityPassphrase", access.IdentityPassphrase);
            text.File("knownHostsFile", access.KnownHostsFile);
            if (access.SshConfigFile == AccessSettings.NoSshConfig)
            {
                text.Value("sshConfigFile", access.SshConfigFile);
            }
            else
            {
                text.File("sshConfigFile", access.SshConfigFile);
            }

            text.Value("becomeMethod", YamlSection.Dashed(access.BecomeMethod.ToString()));
            text.Secret("becomePassword", access.BecomePassword);
            text.Seconds("connectTimeout", access.ConnectTimeout);
        });
    }

    private static void WriteSites(YamlWriter text, IReadOnlyList<DrSite> sites)
    {
        text.Section("sites", "Places that can fail as a whole.", () =>
        {
            foreach (var site in sites)
            {
                text.Section(site.Name, null, () =>
                {
                    text.Value("frontend", site.Frontend?.OriginalString);
                    WriteDatabaseAddress(text, site.Database);
                });
            }
        });
    }

    private static void WriteDatabaseAddress(YamlWriter text, DatabaseAddress? database)
    {
        if (database is not null)
        {
            text.Section("database", "The virtual address through which Zabbix reaches the primary.", () =>
            {
                text.Value("address", database.Address);
                text.Value("port", database.Port);
            });
        }
    }

    private static void WriteNodes(YamlWriter text, IReadOnlyList<DrTopologyNode> nodes, bool hasSites)
    {
        var members = hasSites ? " For etcd and Patroni, the names are the names of the members." : "";
        text.Section("nodes", $"The hosts.{members}", () =>
        {
            foreach (var node in nodes)
            {
                text.Section(node.Name, null, () =>
                {
                    text.Value("site", hasSites ? node.Site : null);
                    text.Value("address", node.Address);
                    text.Value("sshPort", node.SshPort);
                    text.Value("machineId", node.MachineId);
                    text.List("roles", node.Roles.Select(role => YamlSection.Dashed(role.ToString())));
                });
            }
        });
    }

    private static void WritePostgres(YamlWriter text, PostgresSettings? postgres)
    {
        if (postgres is not null)
        {
            const string Comment =
                "For all nodes with the role postgres. Missing paths are the defaults of the node's system.";
            text.Section("postgres", Comment, () =>
            {
                text.Value("version", postgres.Version);
                text.Value("unit", postgres.Unit);
                text.Value("dataDirectory", postgres.DataDirectory);
                text.Value("configDirectory", postgres.ConfigDirectory);
                text.Value("binDirectory", postgres.BinDirectory);
                text.Value("port", postgres.Port);
                text.Value("socketDirectory", postgres.SocketDirectory);
                text.Value("database", postgres.Database);
                text.Value("user", postgres.User);
                text.Value("monitorUser", postgres.MonitorUser);
            });
        }
    }

    private static void WritePooler(YamlWriter text, PoolerSettings? pooler)
    {
        if (pooler is not null)
        {
            text.Section("pooler", "The connection pooler on all nodes with the role postgres.", () =>
            {
                text.Value("port", pooler.Port);
                text.Value("unit", pooler.Unit);
                text.Value("configFile", pooler.ConfigFile);
            });
        }
    }

    private static void WritePatroni(YamlWriter text, PatroniSettings? patroni)
    {
        if (patroni is not null)
        {
            text.Section("patroni", null, () =>
            {
                text.Value("scope", patroni.Scope);
                text.Value("namespace", patroni.Namespace);
                text.Value("configFile", patroni.ConfigFile);
                text.Value("unit", patroni.Unit);
                text.Section("rest", null, () =>
                {
                    text.Value("port", patroni.RestPort);
                    text.Value("via", YamlSection.Dashed(patroni.RestVia.ToString()));
                    text.File("caFile", patroni.RestCaFile);
                    text.Flag("pinned", patroni.RestPinned ? true : null);
                    text.File("certFile", patroni.RestCertFile);
                    text.File("keyFile", patroni.RestKeyFile);
                    text.Value("user", patroni.RestUser);
                    text.Secret("password", patroni.RestPassword);
                });
            });
        }
    }

    private static void WriteEtcd(YamlWriter text, EtcdSettings? etcd)
    {
        if (etcd is not null)
        {
            const string Comment =
                "Certificate files are on the management host. With via: ssh and without them, "
                    + "each member's own are used.";
            text.Section("etcd", Comment, () =>
            {
                text.Value("clientPort", etcd.ClientPort);
                text.Value("httpPort", etcd.HttpPort);
                text.Value("unit", etcd.Unit);
                text.Value("dataDirectory", etcd.DataDirectory);
                text.Value("via", YamlSection.Dashed(etcd.Via.ToString()));
                text.File("caFile", etcd.CaFile);
                text.File("certFile", etcd.CertFile);
                text.File("keyFile", etcd.KeyFile);
                text.Value("user", etcd.User);
                text.Secret("password", etcd.Password);
                text.Section("snapshots", null, () =>
                {
                    text.File("directory", etcd.SnapshotDirectory);
                    WriteList(text, "copies", etcd.SnapshotCopies);
                    text.Value("nodeDirectory", etcd.SnapshotNodeDirectory);
                    text.Value("keepDays", etcd.SnapshotKeepDays);
                });
            });
        }
    }

    private static void WriteZabbix(YamlWriter text, ZabbixSettings? settings, Uri? frontend)
    {
        if ((settings ?? (frontend is null ? null : new ZabbixSettings())) is { } zabbix)
        {
            text.Section("zabbix", null, () =>
            {
                text.Value("frontend", frontend?.OriginalString);
                text.Value("serverUnit", zabbix.ServerUnit);
                text.Value("serverConfigFile", zabbix.ServerConfigFile);
                text.Flag("startInDrill", zabbix.StartInDrill ? true : null);
                text.Secret("apiToken", zabbix.ApiToken);
                text.Value("domain", zabbix.Domain);
                text.Seconds("dnsTtl", zabbix.DnsTtl);
                if (zabbix.TlsCertificate is not null || zabbix.TlsKey is not null || zabbix.TlsCa is not null)
                {
                    text.Section("tls", null, () =>
                    {
                        text.File("certificate", zabbix.TlsCertificate);
                        text.File("key", zabbix.TlsKey);
                        text.File("ca", zabbix.TlsCa);
                    });
                }
            });
        }
    }

    private static void WriteConfiguration(YamlWriter text, ConfigurationSettings? configuration)
    {
        if (configuration is not null)
        {
            text.Section("configuration", "Archives of the nodes' configuration files, on the management host.", () =>
            {
                text.File("directory", configuration.Directory);
                text.Value("keepDays", configuration.KeepDays);
                text.Secret("key", configuration.Key);
                text.Flag("allowUnencrypted", configuration.AllowUnencrypted ? true : null);
                if (configuration.Copies.Count > 0)
                {
                    text.List("copies", configuration.Copies);
                    text.Value("nodeDirectory", configuration.NodeDirectory);
                }

                WriteList(text, "include", configuration.Include);
                WriteList(text, "exclude", configuration.Exclude);
                text.Flag("inRepository", configuration.InRepository ? true : null);
                text.Flag("hostFiles", configuration.Key is null ? null : configuration.HostFiles);
            });
        }
    }

    private static void WriteList(YamlWriter text, string key, IReadOnlyList<string> values)
    {
        if (values.Count > 0)
        {
            text.List(key, values);
        }
    }

    private static void WriteSchedule(YamlWriter text, IReadOnlyList<JobTime> schedule)
    {
        const string Comment =
            "For Install-DrSchedule, as in systemd.time(7) and in the time zone of each host; never: no such job.";
        text.Section("schedule", Comment, () =>
        {
            foreach (var (job, time) in schedule)
            {
                text.Value(YamlSection.Dashed(job.ToString()), time ?? YamlSection.Never);
            }
        });
    }

    private static void WriteApproval(YamlWriter text, ApprovalSettings? approval)
    {
        if (approval is not null)
        {
            text.Section("approval", "A second person approves each plan before it runs.", () =>
            {
                text.File("allowedSigners", approval.AllowedSigners);
                text.Flag("required", approval.Required);
            });
        }
    }

    private static void WriteHooks(YamlWriter text, HookSettings? hooks)
    {
        if (hooks is not null)
        {
            text.Section("hooks", null, () =>
            {
                text.Value("fence", hooks.Fence);
                text.Value("dnsUpdate", hooks.DnsUpdate);
                text.Value("notify", hooks.Notify);
            });
        }
    }

    private static void WriteObjectives(YamlWriter text, IReadOnlyList<RecoveryObjective> objectives)
    {
        if (objectives.Count > 0)
        {
            text.Section("objectives", "How much data may be lost (rpo), and how long a recovery may take (rto).", () =>
            {
                foreach (var objective in objectives)
                {
                    text.Section(YamlSection.Dashed(objective.Scenario.ToString()), null, () =>
                    {
                        text.Duration("rpo", objective.Rpo);
                        text.Duration("rto", objective.Rto);
                    });
                }
            });
        }
    }
}
