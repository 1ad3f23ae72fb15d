using System.Net;
using ZabbixDR.Engine.Nodes.Secrets;
using ZabbixDR.Engine.Zabbix;

namespace ZabbixDR.Engine.Checks.Trials;

/// <summary>
/// Tries the logins of one Zabbix server. PgBouncer gives every client the parameters of a pool's first server
/// connection (src/proto.c). A pool that was opened on a standby reports in_hot_standby=on after the promotion too, and
/// libpq then refuses it. So no login is completed at the pooler of a standby.
/// </summary>
internal sealed class ZabbixLoginTrials(
    DeploymentSession deployment, DeploymentState state, INode node, DatabaseHosts hosts, CancellationToken stop)
{
    // A pooler logs in to its server only for a query.
    private const string Query = "SHOW transaction_read_only";
    private const string Rejected = "PostgreSQL has rejected the password, and further attempts could lock the role";

    private readonly List<ZabbixLogin> _own = [];

    private ZabbixStartup Zabbix => hosts.Zabbix;

    private PoolerSettings Pooler => state.Topology.Pooler ?? new();

    // LDAP, PAM and extensions lock a role after some failed logins. So a rejected password is not sent again.
    private string? Rejection => _own.Exists(one => one.Trial.Result is { IsRejectedByServer: true }) ? Rejected : null;

    /// <exception cref="DrException">Those of <see cref="INode"/> on the Zabbix server's node.</exception>
    public async Task<ZabbixLogins> RunAsync()
    {
        var addresses = Zabbix.Databases;
        foreach (var address in addresses.DefaultIfEmpty())
        {
            _own.Add(await TryOwnAsync(address).ConfigureAwait(false));
        }

        // These are the ways after a failover. A single server has none, and often listens only on localhost.
        var targets = (
            from server in state.Servers
            where addresses.Count > 0 && state.Topology.Layout().HasPatroni
            from address in AddressesOf(server)
            where !addresses.Any(used => used.Port == address.Port && ServerAt(used) == server)
            select (Server: server, Address: address)).ToList();

        // An open pool accepts a password that PostgreSQL no longer does. So the standbys wait for the primary.
        var first = targets.Where(one => one.Server == state.Primary && !IsPooler(one.Address))
            .Select(one => TryDirectAsync(one.Server, one.Address)).FirstOrDefault();
        var direct = Task.WhenAll(targets.Select(one => InTurnAsync(one.Server, one.Address)));
        var behind = TryBehindPoolersAsync(first);
        await Task.WhenAll(direct, behind).ConfigureAwait(false);
        return new ZabbixLogins(_own, await direct.ConfigureAwait(false), await behind.ConfigureAwait(false));

        async Task<ZabbixLogin> InTurnAsync(ServerReading server, DatabaseAddress address)
        {
            var ofPrimary = first is null || IsPooler(address) ? null : await first.ConfigureAwait(false);
            var rejection = ofPrimary?.Trial.Result is { IsRejectedByServer: true } ? Rejected : null;
            return ofPrimary is not null && server == state.Primary
                ? ofPrimary
                : await TryDirectAsync(server, address, rejection).ConfigureAwait(false);
        }
    }

    // A pooler may have another password than its clients, so a rejected direct login does not spare its trial.
    private async Task<LoginTrial[]> TryBehindPoolersAsync(Task<ZabbixLogin>? direct)
    {
        var (poolers, rejection) = (NodeTrials.Poolers(deployment), Rejection);
        var primary = poolers.FirstOrDefault(host => host.Name == state.Primary?.Name);
        var first = primary is null ? null : await TryAsync(primary).ConfigureAwait(false);
        if (first?.Result is { IsRejectedByServer: true } && direct is not null
            && !(await direct.ConfigureAwait(false)).Trial.IsAccepted)
        {
            // The other servers have the same role, so this result counts for them too.
            (first, rejection) = (first with { Verifies = new(CapabilityKind.ZabbixLogin) }, Rejected);
        }

        return await Task.WhenAll(poolers.Select(host => host == primary ? Task.FromResult(first!) : TryAsync(host)))
            .ConfigureAwait(false);

        Task<LoginTrial> TryAsync(INode host) =>
            PoolerLogins.TryAsync(deployment, state, host, Zabbix, rejection, stop);
    }

    private bool IsPooler(DatabaseAddress address) => address.Port == state.Topology.Pooler?.Port;

    // A list may name a standby's pooler by an alias, or by a port that the topology lacks. Zabbix itself goes no
    // further than the first entry that accepts writes, so the logins end there too.
    private Task<ZabbixLogin> TryOwnAsync(DatabaseAddress? address)
    {
        var (server, login) = (ServerAt(address), Zabbix.Login(address));
        var mayBePooler = address is not null && address.Port != state.Topology.Postgres!.Port
            && (address.Port == Pooler.Port || state.Topology.Pooler is null);
        var isSpare = server is not null && address!.Port == Pooler.Port
            ? server != state.Primary
            : _own.Exists(one => one.Trial.IsAccepted && !one.IsPartial);
        return mayBePooler && isSpare ? ConnectAsync(address!, server, login) : LogInAsync(address, server, login);
    }

    private async Task<ZabbixLogin> TryDirectAsync(
        ServerReading server, DatabaseAddress address, string? rejection = null)
    {
        var isPooler = IsPooler(address);
        var usesOther = Zabbix.Databases.All(used => used.Port != address.Port)
            && AddressesOf(server).Any(other => Zabbix.Databases.Any(used => used.Port == other.Port));
        var trying = isPooler && (server != state.Primary || usesOther)
            ? ConnectAsync(address, server, PastBalancer(address))
            : LogInAsync(address, server, PastBalancer(address), rejection);
        var login = await trying.ConfigureAwait(false);
        var result = login.IsReadOnly && server != state.Primary ? new(LoginOutcome.Accepted, "") : login.Trial.Result;
        return login with { IsPooler = isPooler, Trial = login.Trial with { Result = result, IsOptional = usesOther } };
    }

    private async Task<ZabbixLogin> LogInAsync(
        DatabaseAddress? address, ServerReading? server, PsqlLogin login, string? rejection = null)
    {
        var trial = Trial("Zabbix's database login at", address, server);
        trial = await (trial with { Down = trial.Down ?? rejection ?? Rejection }).RunAsync(QueryAsync)
            .ConfigureAwait(false);
        var remedy = trial.Result?.Outcome switch
        {
            LoginOutcome.StalePool =>
                $"On {state.Primary?.Name ?? "the primary"}, run: systemctl restart {Pooler.Unit}",
            LoginOutcome.ReadOnly => $"Make DBHost in {Zabbix.Path} point to the primary: "
                + $"{LayoutAdvice.Of(state.Topology).FollowPrimary}. If it already does, turn "
                + "default_transaction_read_only off.",
            _ => trial.Remedy,
        };
        return new ZabbixLogin(false, trial with { Remedy = remedy });

        // libpq believes what it is told at the login. Only a query shows whether the server accepts writes.
        async Task<LoginResult> QueryAsync()
        {
            var isStandby = server is not null && server != state.Primary
                && address!.Port == NodeTrials.AddressOf(state, server).Port;
            var first = await (isStandby ? login.ToAnyServer() : login).TryAsync(node, Query, stop)
                .ConfigureAwait(false);
            var isDeclined = first.Outcome == LoginOutcome.ReadOnly;
            var last = isDeclined ? await login.ToAnyServer().TryAsync(node, Query, stop).ConfigureAwait(false) : first;
            return last switch
            {
                (LoginOutcome.Accepted, "on") => new(LoginOutcome.ReadOnly, "transaction_read_only is on"),
                (LoginOutcome.Accepted, _) when isDeclined => first with { Outcome = LoginOutcome.StalePool },
                _ => last,
            };
        }
    }

    // A client without a password passes TLS and the access rules, and leaves when it is asked for one. A pooler that
    // may admit it without, or that asks its server for the secret, gets only the first packet of the protocol.
    private async Task<ZabbixLogin> ConnectAsync(DatabaseAddress address, ServerReading? server, PsqlLogin login)
    {
        var trial = await Trial("Zabbix's connection, without a login, to", address, server).RunAsync(AskAsync)
            .ConfigureAwait(false);
        return new ZabbixLogin(true, trial) { IsPartial = true };

        async Task<LoginResult> AskAsync()
        {
            var (files, _) = server is null || state.Topology.Pooler is null ? default : await DrException
                .TryAsync(() => PoolerFiles.ReadAsync(deployment, deployment.Nodes.Get(server.Name), stop))
                .ConfigureAwait(false);
            if (Zabbix["DBName"] is { } name && files?.AuthenticatesAlone(name, Zabbix.DatabaseUser) is true)
            {
                var result = await login.WithoutPassword().TryAsync(node, Query, stop).ConfigureAwait(false);
                return result.LacksPassword ? new(LoginOutcome.Accepted, "") : result;
            }

            var silence = await DatabaseProbe.WhySilentAsync(node, address, stop).ConfigureAwait(false);
            return new(silence is null ? LoginOutcome.Accepted : LoginOutcome.Unreachable, silence ?? "");
        }
    }

    private LoginTrial Trial(string subject, DatabaseAddress? address, ServerReading? server)
    {
        var service = address?.Port switch
        {
            _ when server is null => null,
            var port when port == state.Topology.Pooler?.Port => "PgBouncer",
            var port when port == NodeTrials.AddressOf(state, server).Port => "PostgreSQL",
            _ => null,
        };
        var place = service is null ? address?.ToString() ?? "its socket" : $"{service} on {server} ({address})";
        var remedy = $"Make DBUser, DBPassword and DBName in {Zabbix.Path} agree with the role, or correct that "
            + "server's access rules or certificate.";
        return new LoginTrial(
            $"{subject} {place}", state.Topology.Pooler is null ? remedy : $"{remedy} {PoolerLogins.CopySecret}")
        {
            Down = server is null ? null : NodeTrials.WhyDown(state, server),
            Verifies = new(CapabilityKind.ZabbixLogin, service is null ? null : server!.Name),
        };
    }

    private ServerReading? ServerAt(DatabaseAddress? address) =>
        address is null ? null : hosts.ServerAt(state, address);

    private IEnumerable<DatabaseAddress> AddressesOf(ServerReading server)
    {
        var address = NodeTrials.AddressOf(state, server);
        return state.Topology.Pooler is { } pooler ? [address, address with { Port = pooler.Port }] : [address];
    }

    // The certificate and ~/.pgpass are for the name in DBHost, whichever server answers there.
    private PsqlLogin PastBalancer(DatabaseAddress address)
    {
        var login = Zabbix.Login(address);
        var variables = new Dictionary<string, Secret>(login.Variables);
        if (Zabbix.Databases is [var only] && ServerAt(only) is null && IPAddress.TryParse(address.Address, out _))
        {
            variables["PGHOSTADDR"] = new Secret(address.Address);
            return login with { Host = only.Address, Variables = variables };
        }

        if (Zabbix["DBTLSConnect"] == "verify_full")
        {
            variables["PGSSLMODE"] = new Secret("verify-ca");
        }

        return login with { Variables = variables };
    }
}
