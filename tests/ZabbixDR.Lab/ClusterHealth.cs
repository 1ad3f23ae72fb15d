using System.Globalization;
using System.Text.Json;

namespace ZabbixDR.Lab;

/// <summary>What Patroni on one host says of itself.</summary>
internal sealed record PatroniMember(string Role, string State, bool IsSyncStandby)
{
    // 3.0 says master; 3.3 and later say primary.
    public bool IsLeader => Role is "master" or "primary";

    public bool IsRunning => State is "running" or "streaming";

    public override string ToString() => $"{(IsSyncStandby ? "sync standby" : Role)}, {State}";
}

/// <summary>
/// Looks at the cluster from its hosts, through their namespaces, so that it sees as much with the network cut.
/// </summary>
internal sealed class ClusterHealth(TwoSiteLab lab)
{
    private static readonly TimeSpan Limit = TimeSpan.FromSeconds(10);

    /// <summary>The first thing that is not as it should be; null when all is well.</summary>
    public async Task<string?> MissingAsync(CancellationToken cancellation)
    {
        var off = lab.Plan.Hosts.Where(host => !lab.Machine(host.Name).IsRunning).Select(host => host.Name).ToList();
        if (off.Count > 0) return $"{string.Join(", ", off)} off";
        if (lab.Plan.Generation.IsSingle) return await MissingOfSingleServerAsync(cancellation);
        if (await MissingOfEtcdAsync(cancellation) is { } missing) return missing;
        var members = await MembersAsync(cancellation);
        if (await LeaderAsync(cancellation) is not { } leader) return $"Patroni has no leader: {Describe(members)}";
        return await MissingOfPatroniAsync(leader, members, cancellation)
            ?? await MissingOfZabbixAsync(leader, cancellation);
    }

    public async Task<string?> MissingOfEtcdAsync(CancellationToken cancellation)
    {
        var outcome = await ExecAsync(
            lab.Plan.FirstMember.Name, ["etcdctl", "--command-timeout=3s", "endpoint", "health"], cancellation);
        if (outcome.Succeeded) return null;
        var lines = (outcome.Output + outcome.Error).Split('\n');
        return lines.FirstOrDefault(line => line.Contains("is unhealthy", StringComparison.Ordinal))
            ?? $"etcd: {lines[0]}";
    }

    public async Task<bool> IsEtcdHealthyAsync(LabHost host, CancellationToken cancellation) =>
        (await ExecAsync(
            host.Name,
            [
                "env", $"ETCDCTL_ENDPOINTS=https://{host.Address}:2379", "etcdctl", "--command-timeout=3s", "endpoint",
                "health",
            ],
            cancellation)).Succeeded;

    /// <summary>What Patroni of a host answers at GET /patroni; null where it does not answer.</summary>
    public async Task<PatroniMember?> PatroniAsync(string host, CancellationToken cancellation)
    {
        if (!lab.Machine(host).IsRunning) return null;
        using var answer = await GetAsync(host, "patroni", cancellation);
        if (answer is null) return null;
        return new PatroniMember(
            Text("role"),
            Text("state"),
            answer.RootElement.TryGetProperty("sync_standby", out var sync) && sync.ValueKind == JsonValueKind.True);

        string Text(string key) =>
            answer.RootElement.TryGetProperty(key, out var value) ? value.GetString() ?? "" : "unknown";
    }

    /// <summary>
    /// The host whose Patroni runs as leader and whose PostgreSQL is not in recovery; either alone has
    /// been seen to be wrong. A single server has no Patroni to ask.
    /// </summary>
    public async Task<string?> LeaderAsync(CancellationToken cancellation)
    {
        foreach (var host in lab.Plan.WithRole(LabPlan.PostgresRole))
        {
            var mayLead = lab.Plan.Generation.IsSingle
                ? lab.IsRunning(host.Name)
                : await PatroniAsync(host.Name, cancellation) is { IsLeader: true, IsRunning: true };
            if (!mayLead) continue;
            var query = await lab.TryQueryAsync(host.Name, "postgres", "select pg_is_in_recovery()", cancellation);
            if (query.Output.Trim() == "f") return host.Name;
        }

        return null;
    }

    /// <summary>
    /// As <see cref="LeaderAsync"/>, where a leader is expected. On a busy machine Patroni may answer late, or call its
    /// state unknown, which would pass for a cluster without a leader. So it asks again, unless each member says that
    /// it does not lead.
    /// </summary>
    public async Task<string> RequireLeaderAsync(CancellationToken cancellation)
    {
        string? leader = null;
        await Wait.UntilAsync("a leader", TimeSpan.FromMinutes(1), AskAsync, cancellation);
        return leader!;

        async Task<string?> AskAsync(CancellationToken stop)
        {
            if ((leader = await LeaderAsync(stop)) is not null) return null;
            var members = await MembersAsync(stop);
            return members.All(member => member.Value is { IsLeader: false } || !lab.IsRunning(member.Key))
                ? throw new LabException($"no PostgreSQL host leads: {Describe(members)}")
                : Describe(members);
        }
    }

    /// <summary>
    /// The state of each Zabbix node, as in table ha_node (3 active, 0 standby), that has reported within its failover
    /// delay and since its server was last started: the table still knows for a while one that has ended, and for that
    /// while the next one ends at once ("found standby duplicate").
    /// </summary>
    public async Task<IReadOnlyDictionary<string, string>> ZabbixNodesAsync(
        string leader, CancellationToken cancellation)
    {
        const string sql = "select name || '|' || status || '|' || lastaccess from ha_node "
            + "where extract(epoch from now()) - lastaccess < 15";
        var query = await lab.TryQueryAsync(leader, "zabbix", sql, cancellation);
        var nodes = new Dictionary<string, string>();
        foreach (var fields in query.Output.Split('\n', StringSplitOptions.RemoveEmptyEntries)
            .Select(line => line.Split('|')))
        {
            var host = lab.Plan.WithRole(LabPlan.ZabbixRole)
                .FirstOrDefault(host => lab.Plan.HaNodeName(host.Name) == fields[0]);
            if (host is null
                || await ServerStartAsync(host.Name, cancellation) is not { } start
                || long.Parse(fields[2], CultureInfo.InvariantCulture) < start)
                continue;
            nodes[host.Name] = int.Parse(fields[1], CultureInfo.InvariantCulture) switch
            {
                0 => "standby",
                1 => "stopped",
                2 => "unavailable",
                _ => "active",
            };
        }

        return nodes;
    }

    /// <summary>
    /// When the Zabbix server that runs on a host was started, in seconds of Unix time; null where none runs.
    /// </summary>
    private async Task<long?> ServerStartAsync(string host, CancellationToken cancellation)
    {
        if (!lab.Machine(host).IsRunning) return null;
        string[] show =
        [
            "systemctl", "show", "zabbix-server", "--timestamp=unix", "-P", "ActiveState", "-P", "ActiveEnterTimestamp",
        ];
        var said = (await ExecAsync(host, show, cancellation)).Output.Split('\n');
        return said is ["active", ['@', .. var seconds], ..] ? long.Parse(seconds, CultureInfo.InvariantCulture) : null;
    }

    private async Task<Dictionary<string, PatroniMember?>> MembersAsync(CancellationToken cancellation)
    {
        var members = new Dictionary<string, PatroniMember?>();
        foreach (var host in lab.Plan.WithRole(LabPlan.PostgresRole))
            members[host.Name] = await PatroniAsync(host.Name, cancellation);
        return members;
    }

    private static string Describe(Dictionary<string, PatroniMember?> members) =>
        string.Join("; ", members.Select(member => $"{member.Key} {member.Value?.ToString() ?? "does not answer"}"));

    private async Task<string?> MissingOfPatroniAsync(
        string leader, Dictionary<string, PatroniMember?> members, CancellationToken cancellation)
    {
        if (lab.Plan.Generation.IsColocated)
            return await MissingOfStandbysAsync(leader, cancellation) ?? await FarBehindAsync(leader, cancellation);
        return members.Values.Any(member => member is { IsSyncStandby: true, IsRunning: true })
            ? await FarBehindAsync(leader, cancellation)
            : $"Patroni has no sync standby: {Describe(members)}";
    }

    /// <summary>Null if every other server streams from the primary.</summary>
    public async Task<string?> MissingOfStandbysAsync(string primary, CancellationToken cancellation)
    {
        const string sql = "select count(*) from pg_stat_replication where state = 'streaming'";
        var count = (await lab.TryQueryAsync(primary, "postgres", sql, cancellation)).Output.Trim();
        return count == $"{lab.Plan.Servers - 1}" ? null : $"{count} of {lab.Plan.Servers - 1} standbys stream";
    }

    // Patroni refuses to hand the lead to a member that is as far behind as the members said last.
    private async Task<string?> FarBehindAsync(string leader, CancellationToken cancellation)
    {
        const long most = 1 << 20;
        using var answer = await GetAsync(leader, "cluster", cancellation);
        if (answer is null) return $"Patroni on {leader} does not answer";
        return answer.RootElement.GetProperty("members").EnumerateArray()
            .Where(member => member.TryGetProperty("lag", out var lag)
                && lag.ValueKind == JsonValueKind.Number && lag.GetInt64() > most)
            .Select(member => $"{member.GetProperty("name")} is behind the leader")
            .FirstOrDefault();
    }

    private async Task<string?> MissingOfSingleServerAsync(CancellationToken cancellation)
    {
        if (await LeaderAsync(cancellation) is not { } server) return "PostgreSQL takes no writes";
        var nodes = await ZabbixNodesAsync(server, cancellation);
        return nodes.Values.Contains("active") ? null : "Zabbix is not active";
    }

    private async Task<string?> MissingOfZabbixAsync(string leader, CancellationToken cancellation)
    {
        var nodes = await ZabbixNodesAsync(leader, cancellation);
        if (nodes.Values.Count(state => state == "active") == 1 && nodes.Values.Count(state => state == "standby") == 1)
            return null;
        return "Zabbix is not active and standby: "
            + $"{string.Join(", ", nodes.Select(node => $"{node.Key} {node.Value}"))}";
    }

    // Every wait asks Patroni, and curl takes several times as long to start as bash. So curl is only for TLS, where
    // Patroni drops a plain request without an answer.
    private async Task<JsonDocument?> GetAsync(string host, string path, CancellationToken cancellation)
    {
        const string Script =
            """
            exec 3<>/dev/tcp/127.0.0.1/8008 || exit
            printf 'GET /%s HTTP/1.0\r\n\r\n' "$0" >&3
            IFS= read -rd '' answer <&3
            [[ $answer == HTTP/* ]] || exec curl -sk "https://127.0.0.1:8008/$0"
            printf %s "${answer#*$'\r\n\r\n'}"
            """;
        string[] get = lab.Plan.Generation.IsColocated
            ? ["curl", "-sk", $"https://127.0.0.1:8008/{path}"]
            : ["bash", "-c", Script, path];
        var outcome = await ExecAsync(host, ["timeout", "3", .. get], cancellation);
        return outcome is { Succeeded: true, Output: [.., '}'] } ? JsonDocument.Parse(outcome.Output) : null;
    }

    private Task<CommandOutcome> ExecAsync(string host, IReadOnlyList<string> argv, CancellationToken cancellation) =>
        lab.Machine(host).ExecAsync(argv, Limit, null, cancellation);
}
