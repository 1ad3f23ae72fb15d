using System.Text.Json.Nodes;
using ZabbixDR.Engine.Checks;
using ZabbixDR.Engine.Files;
using ZabbixDR.Engine.Zabbix;

namespace ZabbixDR.Engine.Monitoring;

/// <summary>Imports the template into Zabbix, and creates or updates the host that has it.</summary>
public sealed class InstallMonitoring
{
    private const string Template = "ZabbixDR";
    private static readonly TimeSpan s_timeLimit = TimeSpan.FromMinutes(2);

    // From this version on, templates have groups of their own.
    private static readonly Version s_withTemplateGroups = new(6, 2);

    private static readonly string[] s_imported =
        ["templates", "items", "triggers", "discoveryRules", "valueMaps", "templateDashboards"];

    private readonly DrTopology _topology;
    private readonly FrontendLogin _login;
    private readonly SenderTls _tls;
    private readonly Uri _frontend;
    private readonly Version _version;

    private InstallMonitoring(DrTopology topology, FrontendLogin login, SenderTls tls, Uri frontend, Version version) =>
        (_topology, _login, _tls, _frontend, _version) = (topology, login, tls, frontend, version);

    /// <summary>Where it would change something.</summary>
    public string Target => $"Zabbix {_version} at {_frontend}";

    /// <summary>What it would do there.</summary>
    public string Action =>
        $"Import the template {Template}, and create or update the host '{Host}' (encryption: {_tls.Kind.Name}; "
        + $"senders, unless you have set them: {Senders})";

    private string Senders { get; init; } = "";

    private string Host => SendToZabbix.HostOf(_topology);

    /// <summary>Reads the secrets, and finds a frontend that works. Changes nothing.</summary>
    /// <param name="frontends">The URLs of the frontends.</param>
    /// <param name="login">The login; null for the API token of the topology.</param>
    /// <exception cref="DrException"><c>FrontendsSilent</c>, and those of <see cref="TestFrontends"/>.</exception>
    public static async Task<InstallMonitoring> PrepareAsync(
        DeploymentSession deployment,
        IReadOnlyList<Uri> frontends,
        FrontendLogin? login,
        CancellationToken cancellation)
    {
        var topology = deployment.Topology;
        var used = TestFrontends.LoginAt(deployment, frontends, login, cancellation);
        var tls = new SenderTls(SendToZabbix.SettingsOf(topology), deployment.Secrets, cancellation);
        var reasons = new List<string?>();
        foreach (var uri in frontends)
        {
            var limit = new AnswerLimits(topology.Access.ConnectTimeout).Scale(TestFrontends.DefaultTimeLimit);
            var found = await TestFrontends.TestAsync(topology, uri, null, limit, cancellation)
                .ConfigureAwait(false);
            if (found.Works)
            {
                return new InstallMonitoring(topology, used, tls, uri, Version.Parse(found.Version!))
                {
                    Senders = await AllowedSenders.FindAsync(deployment, cancellation).ConfigureAwait(false),
                };
            }

            reasons.Add(found.Reason);
        }

        throw FrontendsSilent(string.Join(' ', reasons));
    }

    /// <summary>Makes the changes.</summary>
    /// <exception cref="DrException"><c>MonitoringHostTaken</c>, <c>FrontendFailed</c>.</exception>
    public async Task<DrMonitoring> RunAsync(ChangePermit permit, CancellationToken cancellation)
    {
        ArgumentNullException.ThrowIfNull(permit);
        using var api = new ZabbixApi(_frontend, _topology.Zabbix?.TlsCa, s_timeLimit);
        return await api.InSessionAsync(_login, _version, InstallAsync, cancellation).ConfigureAwait(false);
    }

    private async Task<DrMonitoring> InstallAsync(ZabbixCall call)
    {
        var query = Named("host", Host, "hostid");
        query["selectParentTemplates"] = new JsonArray("host");
        query["selectMacros"] = "extend";
        var old = First(await call("host.get", query).ConfigureAwait(false));
        if (old is not null && old["parentTemplates"]?.AsArray().Any(one => $"{one?["host"]}" == Template) is not true)
        {
            throw MonitoringHostTaken();
        }

        await call("configuration.import", Import()).ConfigureAwait(false);
        var host = new JsonObject { ["tls_accept"] = _tls.Kind.Accept };
        if (_tls.Key is { } key)
        {
            host["tls_psk_identity"] = SendToZabbix.SettingsOf(_topology).PskIdentity;
            host["tls_psk"] = key.Reveal();
        }

        if (old is null)
        {
            var templates = await call("template.get", Named("host", Template, "templateid")).ConfigureAwait(false);
            host["host"] = Host;
            host["templates"] = new JsonArray(new JsonObject { ["templateid"] = $"{First(templates)?["templateid"]}" });
            var group = await GroupAsync(call).ConfigureAwait(false);
            host["groups"] = new JsonArray(new JsonObject { ["groupid"] = group });
        }
        else
        {
            host["hostid"] = $"{old["hostid"]}";
        }

        var saved = await call(old is null ? "host.create" : "host.update", host).ConfigureAwait(false);
        var id = $"{First(saved?["hostids"])}";
        if (AllowedSenders.Change(id, old?["macros"]?.AsArray(), Senders) is var (method, macro))
        {
            await call(method, macro).ConfigureAwait(false);
        }

        return new DrMonitoring
        {
            Host = Host,
            HostId = id,
            IsNew = old is null,
            Encryption = _tls.Kind.Name,
            Version = $"{_version}",
            Dashboard = new Uri($"{$"{_frontend}".TrimEnd('/')}/zabbix.php?action=host.dashboard.view&hostid={id}"),
        };
    }

    // It deletes nothing: an administrator may have added to the template.
    private JsonObject Import()
    {
        var groups = _version >= s_withTemplateGroups ? "template_groups" : "groups";
        var rules = new JsonObject { [groups] = new JsonObject { ["createMissing"] = true } };
        foreach (var kind in s_imported)
        {
            rules[kind] = new JsonObject { ["createMissing"] = true, ["updateExisting"] = true };
        }

        var source = EmbeddedText.Read("zabbixdr-template.yaml", typeof(InstallMonitoring));
        return new JsonObject { ["format"] = "yaml", ["source"] = source, ["rules"] = rules };
    }

    private async Task<string> GroupAsync(ZabbixCall call)
    {
        var name = SendToZabbix.SettingsOf(_topology).Group;
        if (First(await call("hostgroup.get", Named("name", name, "groupid")).ConfigureAwait(false)) is { } group)
        {
            return $"{group["groupid"]}";
        }

        var made = await call("hostgroup.create", new JsonObject { ["name"] = name }).ConfigureAwait(false);
        return $"{First(made?["groupids"])}";
    }

    private static JsonObject Named(string field, string name, string id) =>
        new() { ["output"] = new JsonArray(id), ["filter"] = new JsonObject { [field] = new JsonArray(name) } };

    private static JsonNode? First(JsonNode? list) => list is JsonArray { Count: > 0 } some ? some[0] : null;

    /// <error>No Zabbix frontend answers at its API.</error>
    private static DrException FrontendsSilent(string reasons) => DrException.Refusal(
        DrErrorKind.Unreachable,
        null,
        "Looking for a frontend that works",
        reasons,
        "");

    /// <error>Zabbix has a host of that name without the template, so it may be an unrelated host.</error>
    private DrException MonitoringHostTaken() => DrException.Refusal(
        DrErrorKind.Precondition,
        null,
        $"Creating the Zabbix host '{Host}'",
        $"a host of this name exists, and does not have the template {Template}",
        "Set another name in monitoring.zabbix.host of the topology, or link the template to it.");
}
