using System.Text.Json.Nodes;
using ZabbixDR.Engine.Cluster;
using ZabbixDR.Engine.Nodes.Secrets;
using ZabbixDR.Engine.Patroni.Config;

namespace ZabbixDR.Engine.Setup;

/// <summary>
/// Finds a login to PostgreSQL for the discovery. If pg_hba lacks the peer login, it warns, and borrows the login of a
/// program on the server's node.
/// </summary>
internal sealed class DiscoverLogin(DiscoveredDeployment found, INode node, PostgresSettings postgres)
{
    private readonly PostgresClient _peer = new(postgres);
    private Task<DrException?>? _trial;

    /// <summary>Whether the server refuses the peer login.</summary>
    public async Task<bool> IsRefusedAsync(CancellationToken stop) =>
        await RefusalAsync(stop).ConfigureAwait(false) is not null;

    /// <summary>The client for the server of a Patroni member; null if no login works.</summary>
    public async Task<PostgresClient?> OfClusterAsync(
        PatroniOnNode own, JsonObject? dynamic, IReadOnlyList<INode> servers, CancellationToken stop)
    {
        var password = PatroniLogins.Setting(own, "superuser", "password")
            ?? own.Variables.GetValueOrDefault("PGPASSWORD");
        var login = new BorrowedLogin(
            PatroniLogins.LocalHost(own.Text("postgresql", "listen")),
            PatroniLogins.Setting(own, "superuser", "username") ?? own.User,
            password is null ? null : new Secret(password));
        var database = own.Text("postgresql", "database") ?? Psql.MaintenanceDatabase;
        return await FindAsync(login, database, servers.DefaultIfEmpty(node), AdviseAsync, stop).ConfigureAwait(false);

        async Task<LocalLoginAdvice?> AdviseAsync(INode server) =>
            await DiscoveredMember.ReadAsync(found, server, stop).ConfigureAwait(false) is { } member
                ? await LocalLoginAdvice.ReadAsync(server, postgres, member, dynamic, stop).ConfigureAwait(false)
                : null;
    }

    /// <summary>The client for a single server; null if no login works.</summary>
    /// <param name="zabbix">The Zabbix server of the same node; null if it has none.</param>
    /// <param name="stop">Ends the wait.</param>
    public Task<PostgresClient?> OfSingleServerAsync(InstalledZabbix? zabbix, CancellationToken stop)
    {
        var login = zabbix?.Startup is { } startup
            ? new BorrowedLogin(
                "localhost",
                startup["DBUser"] ?? startup.Account,
                startup["DBPassword"] is { } password ? new Secret(password) : null)
            : null;
        return FindAsync(
            login,
            zabbix?.Startup["DBName"] ?? postgres.Database,
            [node],
            server => LocalLoginAdvice.ReadAsync(server, postgres, null, null, stop),
            stop);
    }

    private async Task<PostgresClient?> FindAsync(
        BorrowedLogin? login,
        string database,
        IEnumerable<INode> servers,
        Func<INode, Task<LocalLoginAdvice?>> advise,
        CancellationToken stop)
    {
        if (await RefusalAsync(stop).ConfigureAwait(false) is not { } refusal)
        {
            return _peer;
        }

        var client = await BorrowAsync(login, database, stop).ConfigureAwait(false);
        var advice = new List<(string, LocalLoginAdvice)>();
        foreach (var server in servers)
        {
            if ((await DrException.TryAsync(() => advise(server)).ConfigureAwait(false)).Value is { } one)
            {
                advice.Add((server.Name, one));
            }
        }

        var outcome = client is null
            ? "No other login worked, so check that the file names Zabbix's database and all Zabbix servers."
            : "Discovery has used another login, so you need not run it again.";
        found.Warn(
            "postgres",
            $"{refusal.Finding}. {outcome} The other commands need the line \"{LocalLoginAdvice.Line(postgres.User)}\" "
                + $"at the top of pg_hba. {LocalLoginAdvice.Text(advice)}".TrimEnd());
        return client;
    }

    private async Task<DrException?> RefusalAsync(CancellationToken stop)
    {
        var failure = await (_trial ??= TryAsync(_peer, node, Psql.MaintenanceDatabase, stop)).ConfigureAwait(false);
        return failure?.Id == PostgresErrors.LoginRefusedId ? failure : null;
    }

    private async Task<PostgresClient?> BorrowAsync(BorrowedLogin? login, string database, CancellationToken stop)
    {
        BorrowedLogin[] routes = login is null ? [] : [login, login with { Host = null }];
        foreach (var client in routes.Select(route => new PostgresClient(postgres) { Login = route }))
        {
            if (await TryAsync(client, node, database, stop).ConfigureAwait(false) is null)
            {
                return client;
            }
        }

        return null;
    }

    private static async Task<DrException?> TryAsync(
        PostgresClient client, INode node, string database, CancellationToken stop) =>
        (await DrException.TryAsync(() => client.ReadInAsync(node, database, (_, _) => Task.FromResult(""), stop))
            .ConfigureAwait(false)).Failure;
}
