using ZabbixDR.Engine.Etcd;
using ZabbixDR.Engine.Nodes.Probes;
using ZabbixDR.Engine.Nodes.Streams;
using ZabbixDR.Engine.Runs.Locks;

namespace ZabbixDR.Engine.Recovery.Steps.Patroni;

/// <summary>
/// Waits until each Patroni has found the repaired etcd, and restarts one that does not. Some versions keep a token
/// that etcd has forgotten (<see cref="EtcdVersions.LocksOut"/>).
/// </summary>
/// <param name="nodes">The nodes of the run.</param>
/// <param name="voter">A member of etcd that works.</param>
internal sealed class PatroniLogins(
    DeploymentSession deployment, RunNodes nodes, string voter, IProgress<OperationMessage>? messages)
{
    /// <summary>What it does, as a plan shows it.</summary>
    public const string Command = "(Patroni, if dcs_last_seen stays old for 45 s) restart its unit";

    // By default a loop starts every 10 s, and tries etcd for at most twice 10 s.
    private static readonly TimeSpan s_loop = TimeSpan.FromSeconds(10);
    private static readonly TimeSpan s_patience = TimeSpan.FromSeconds(45);
    private static readonly TimeSpan s_pause = TimeSpan.FromMilliseconds(500);

    /// <summary>Waits for those of the database servers that the run has reached, all at once.</summary>
    public Task RenewAsync(IEnumerable<string> servers, CancellationToken cancellation) =>
        Task.WhenAll(servers.Where(nodes.IsReached).Select(name => RenewAsync(nodes.Observe(name), cancellation)));

    private async Task RenewAsync(INode node, CancellationToken cancellation)
    {
        if (await LastSeenAsync(node, cancellation).ConfigureAwait(false) is not { } seen)
        {
            return;
        }

        var clock = await NodeClock.ReadAsync(node, cancellation).ConfigureAwait(false);
        if (Clock.Now + clock.Skew - seen < s_loop)
        {
            return;
        }

        messages?.Report(new OperationMessage(IsWarning: false, $"Patroni on {node.Name} last saw etcd at {seen:u}."));
        var last = await Poll.UpTo(s_pause).For(s_patience)
            .UntilAsync(() => LastSeenAsync(node, cancellation), time => time > seen, cancellation)
            .ConfigureAwait(false);
        if (last is null || last <= seen)
        {
            await RestartAsync(node, cancellation).ConfigureAwait(false);
        }
    }

    private async Task RestartAsync(INode node, CancellationToken cancellation)
    {
        // A new process without a route to etcd would not start PostgreSQL, which failsafe mode may have kept running.
        var member = deployment.Nodes.Get(voter).Definition;
        var port = deployment.Topology.Etcd!.HttpPort ?? deployment.Topology.Etcd.ClientPort;
        var address = member.IsLocal ? Environment.MachineName : member.Address;
        var (route, failure) = await DrException
            .TryAsync(() => SocketRelay.ConnectTcpAsync(node, address, port, cancellation)).ConfigureAwait(false);
        if (route is null)
        {
            Warn($"{failure!.Finding}. Open that route, and restart Patroni there if it still does not log in.");
            return;
        }

        await route.DisposeAsync().ConfigureAwait(false);
        var unit = (await deployment.SettingsOf(node, cancellation).PathsAsync().ConfigureAwait(false)).PatroniUnit;
        Warn($"Restarting {unit}, and PostgreSQL with it.");
        var restart = new ChangingCommand("systemctl", "restart", unit)
        {
            User = "root",
            TimeLimit = TimeSpan.FromMinutes(3),
        };
        await nodes.Change(node.Name).RunAsync(restart, cancellation).ConfigureAwait(false);
        await Poll.UpTo(s_pause)
            .UntilAsync(() => LastSeenAsync(node, cancellation), time => time is not null, cancellation)
            .ConfigureAwait(false);

        void Warn(string text) => messages?.Report(
            new OperationMessage(IsWarning: true, $"Patroni on {node.Name} has not logged in to etcd again. {text}"));
    }

    private async Task<DateTimeOffset?> LastSeenAsync(INode node, CancellationToken cancellation) =>
        (await DrException.TryAsync(() => deployment.Patroni.GetStatusAsync(node, cancellation)).ConfigureAwait(false))
        .Value?.DcsLastSeen;
}
