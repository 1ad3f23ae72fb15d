using ZabbixDR.Engine.Cluster;
using ZabbixDR.Engine.Zabbix;

namespace ZabbixDR.Engine.Checks.Trials;

/// <summary>
/// Whether DBHost follows the primary. Before 8.0, Zabbix hands it to libpq as it is, and libpq takes the first host
/// that answers (Zabbix, src/libs/zbxdb). Only the variables of the unit can change that.
/// </summary>
internal sealed record DatabaseHosts(ZabbixStartup Zabbix)
{
    private const string Expected = "an address that follows the primary";
    private const string UseBalancer = "Set DBHost to a virtual address that routes to the primary.";
    private static readonly Version s_lastWithoutSearch = new(7, 4);

    /// <summary>The version of Zabbix's database. It is read only where it decides.</summary>
    public Version? Version { get; init; }

    /// <summary>Whether each Patroni has the callback on_role_change. It is read only where it decides.</summary>
    public bool HasCallbacks { get; init; }

    /// <inheritdoc cref="ServerAliases.ResolveAsync"/>
    public IReadOnlyDictionary<string, string> Aliases { get; init; } = new Dictionary<string, string>();

    private bool IsList => Zabbix.Databases.Count > 1;

    private bool HasPorts => Zabbix["DBHost"]?.Split(',')
        .Any(host => host.Split(':').Length == 2 || host.Contains("]:", StringComparison.Ordinal)) is true;

    private bool AsksForPrimary => Variable("PGTARGETSESSIONATTRS") is "read-write" or "primary";

    private bool HasTimeout => int.TryParse(Variable("PGCONNECT_TIMEOUT"), out var seconds) && seconds > 0;

    private bool NeedsVersion => HasPorts || (IsList && !(AsksForPrimary && HasTimeout));

    public static async Task<DatabaseHosts> ReadAsync(
        DeploymentSession deployment, DeploymentState state, INode client, ZabbixStartup zabbix, CancellationToken stop)
    {
        var aliases = await ServerAliases.ResolveAsync(state, client, zabbix.Databases, stop).ConfigureAwait(false);
        var hosts = new DatabaseHosts(zabbix) { Aliases = aliases };
        var servers = state.Servers.Where(one => one.Facts.Value is not null)
            .Select(one => deployment.Nodes.Get(one.Name)).ToList();
        var (version, _) = !hosts.NeedsVersion || servers.Count == 0 ? default : await DrException
            .TryAsync(() => ZabbixVersion.ReadAsync(deployment.Postgres, servers[0], stop)).ConfigureAwait(false);
        var hasCallbacks = hosts.TrustsPoolers(state)
            && !(await Task.WhenAll(servers.Select(HasCallbackAsync)).ConfigureAwait(false)).Contains(false);
        return hosts with { Version = version, HasCallbacks = hasCallbacks };

        async Task<bool> HasCallbackAsync(INode node)
        {
            var own = await PatroniLogins.ReadAsync(state.Topology, node, stop).ConfigureAwait(false);
            var (shared, _) = await DrException.TryAsync(() => deployment.Patroni.GetConfigurationAsync(node, stop))
                .ConfigureAwait(false);
            return own.Has("postgresql", "callbacks", "on_role_change")
                || shared?["postgresql"]?["callbacks"]?["on_role_change"] is not null;
        }
    }

    public ServerReading? ServerAt(DeploymentState state, DatabaseAddress at) =>
        Aliases.TryGetValue(at.Address, out var name) ? state.Server(name) : ZabbixRules.ServerAt(state, at);

    /// <summary>The faults. An entry that led to a standby is a database server, under whichever name.</summary>
    public IEnumerable<DrCheck> Evaluate(DeploymentState state, string node, bool hasMetStandby)
    {
        var actual = string.Join(',', Zabbix.Databases);
        var named = Zabbix.Databases
            .Select(at => IsPortOfServer(state, at) ? ServerAt(state, at) : null).ToList();
        if (named.Count > 0 && !named.Contains(null) && state.Servers.Any(one => !named.Contains(one)))
        {
            var finding = $"DBHost names only {string.Join(", ", named)}: this Zabbix server cannot write while "
                + "another node is the primary";
            yield return Verdict.Warn(node, Expected, actual, finding, IsList ? "Add the other servers." : UseBalancer);
        }

        if (TrustsPoolers(state) && !HasCallbacks)
        {
            const string Finding = "DBHost lists poolers, and PgBouncer keeps reporting the role that its server had "
                + "at the first login: after a change of the primary, Zabbix does not find it";
            const string Remedy = $"{UseBalancer} Or restart PgBouncer in Patroni's callback on_role_change.";
            yield return Fail(Finding, Remedy, CapabilityKind.FollowPrimary);
        }
        else if (TrustsPoolers(state))
        {
            const string Finding = "DBHost lists poolers: Zabbix finds a new primary only if Patroni's callback "
                + "on_role_change restarts PgBouncer, and the check does not read that script";
            const string Remedy = "Verify that with a switchover. Then accept this warning in readiness.accepted.";
            yield return Verdict.Warn(node, Expected, actual, Finding, Remedy);
        }

        if (!NeedsVersion || Version > s_lastWithoutSearch)
        {
            yield break;
        }

        if (Version is null)
        {
            const string Finding = "the meaning of this DBHost depends on Zabbix's version, which could not be read";
            yield return Verdict.Unknown(node, Finding, "See Get-DrScenario.");
        }
        else if (HasPorts)
        {
            var finding = $"DBHost has the form host:port, which Zabbix {Version} treats as a host name";
            yield return Fail(finding, $"Move the port to DBPort in {Zabbix.Path}.", CapabilityKind.ZabbixLogin);
        }
        else if (!AsksForPrimary && (hasMetStandby || named.Exists(server => server is not null)))
        {
            var finding =
                $"DBHost is a list, and Zabbix {Version} uses the first host that answers, even if it is a standby";
            var remedy = DropIn(state, node, "PGTARGETSESSIONATTRS=read-write PGCONNECT_TIMEOUT=5");
            yield return Fail(finding, remedy, CapabilityKind.SkipStandbys);
        }
        else if (!HasTimeout)
        {
            const string Finding = "DBHost is a list, and Zabbix has no connection timeout: each new connection "
                + "waits for a dead host until the kernel times out";
            yield return Verdict.Warn(node, Expected, actual, Finding, DropIn(state, node, "PGCONNECT_TIMEOUT=5"));
        }

        DrCheck Fail(string finding, string remedy, CapabilityKind kind) =>
            Verdict.Fail(node, Expected, actual, finding, remedy) with { Verifies = new(kind) };
    }

    private static string DropIn(DeploymentState state, string node, string variables)
    {
        var unit = new NodePaths(state.Topology, PlatformLayout.Debian).ZabbixServerUnit;
        return $"On {node}, run systemctl edit {unit}, and add under [Service]: Environment={variables}. "
            + "Then restart the unit.";
    }

    private static bool IsPortOfServer(DeploymentState state, DatabaseAddress at) =>
        at.Port == state.Topology.Postgres!.Port || at.Port == state.Topology.Pooler?.Port;

    // Before 14, PostgreSQL does not report its role at the login, so libpq asks with a query.
    private bool TrustsPoolers(DeploymentState state) => IsList && AsksForPrimary
        && !state.Members.Any(member => member.ServerVersion < 140_000)
        && Zabbix.Databases.Any(
            at => at.Port == state.Topology.Pooler?.Port && ServerAt(state, at) is not null);

    private string? Variable(string name) => Zabbix.Unit.Variables.GetValueOrDefault(name);
}
