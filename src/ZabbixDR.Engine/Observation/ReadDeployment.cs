using System.Collections.Concurrent;
using ZabbixDR.Engine.Deployment;
using ZabbixDR.Engine.Nodes;
using ZabbixDR.Engine.PgBackRest.Info;

namespace ZabbixDR.Engine.Observation;

/// <summary>
/// Reads the whole deployment: all questions to all nodes at once, with one short time limit. A dead site therefore
/// costs this limit once, and not the connect timeouts of its nodes. If a host is on but slow, or silent behind a
/// jump host, everything is asked again with more time: a late answer must not look like a loss.
/// </summary>
public static class ReadDeployment
{
    /// <summary>The default time limit. A dead site must not delay the answer by more.</summary>
    public static TimeSpan DefaultTimeLimit { get; } = TimeSpan.FromSeconds(3.5);

    /// <summary>The time limit for hosts that are on but slow.</summary>
    public static TimeSpan LongerTimeLimit { get; } = TimeSpan.FromSeconds(15);

    /// <summary>Reads the state. A part that does not answer is unknown in the result, and never an error.</summary>
    /// <param name="deployment">The deployment.</param>
    /// <param name="timeLimit">The longest wait for all answers together, unless a host is on but slower.</param>
    /// <param name="cancellation">Ends the wait.</param>
    public static async Task<DeploymentState> RunAsync(
        DeploymentSession deployment, TimeSpan timeLimit, CancellationToken cancellation)
    {
        using var deadline = new Deadline(timeLimit, cancellation);
        var state = await AskAsync(deployment, deadline).ConfigureAwait(false);

        // Behind a jump host, a slow host cannot be told from one that is off.
        if (timeLimit < LongerTimeLimit
            && deadline.LateNodes.Any(name => state.Node(name).IsOn || deployment.Nodes.Get(name).SshEndpoint is null))
        {
            return await RunAsync(deployment, LongerTimeLimit, cancellation).ConfigureAwait(false);
        }

        return await ReadCauses.RunAsync(deployment, state, timeLimit, cancellation).ConfigureAwait(false);
    }

    /// <summary>Reads the backups again with more time if they were late, which a busy node can cause too.</summary>
    internal static async Task<DeploymentState> WithLateBackupsAsync(
        DeploymentSession deployment, DeploymentState state, CancellationToken cancellation)
    {
        var failures = state.Backups.Value?.Failures ?? [state.Backups.Unknown!];
        if (!failures.Any(failure => failure is { Kind: DrErrorKind.Timeout }))
        {
            return state;
        }

        using var deadline = new Deadline(LongerTimeLimit, cancellation);
        var backups = await ReadBackupsAsync(deployment, deadline).ConfigureAwait(false);
        return new DeploymentState(state.Readings with { Backups = backups });
    }

    private static async Task<DeploymentState> AskAsync(DeploymentSession deployment, Deadline deadline)
    {
        var topology = deployment.Topology;
        var nodes = Task.WhenAll(deployment.Nodes.All.Select(node => NodeReading.ReadAsync(topology, node, deadline)));
        var servers = OnEachAsync(
            topology.Postgres, NodeRole.Postgres, node => ServerReading.ReadAsync(deployment, node, deadline));
        var etcd = OnEachAsync(topology.Etcd, NodeRole.Etcd, node => EtcdReading.ReadAsync(deployment, node, deadline));
        var zabbix = OnEachAsync(
            topology, NodeRole.ZabbixServer, node => ZabbixReading.ReadAsync(topology, node, deadline));
        var backups = ReadBackupsAsync(deployment, deadline);
        await Task.WhenAll(nodes, servers, etcd, zabbix, backups).ConfigureAwait(false);
        return new DeploymentState(new Readings(topology, Clock.Now)
        {
            Nodes = await nodes.ConfigureAwait(false),
            Etcd = await etcd.ConfigureAwait(false),
            Servers = await servers.ConfigureAwait(false),
            Zabbix = await zabbix.ConfigureAwait(false),
            Backups = await backups.ConfigureAwait(false),
        });

        Task<T[]> OnEachAsync<T>(object? section, NodeRole role, Func<INode, Task<T>> read) =>
            Task.WhenAll((section is null ? [] : deployment.Nodes.With(role)).Select(read));
    }

    private static async Task<Fact<StanzaContent>> ReadBackupsAsync(DeploymentSession deployment, Deadline deadline)
    {
        if (deployment.Topology.PgBackRest is null)
        {
            return default;
        }

        // Every node reads the same repositories: the first whole answer is enough. A part of one must not be lost
        // to the wait for a node that is off.
        var answers = new ConcurrentBag<StanzaContent>();
        var (outcomes, late) = await deadline.AskAsync(
            null,
            "Reading the backups",
            stop => FirstAnswer.AskAsync(
                RepositoryHost.AllWithPgBackRest(deployment),
                ReadAsync,
                content => content.Failures.Count == 0,
                TimeSpan.Zero,
                stop)).ConfigureAwait(false);
        return answers.MinBy(one => one.Failures.Count) is { } best
            ? new(best)
            : new(null, late ?? outcomes?.Select(one => one.Failure).FirstOrDefault());

        async Task<StanzaContent> ReadAsync(INode node, CancellationToken stop)
        {
            var content = await deployment.PgBackRest.ReadWithinAsync(node, null, deadline.Limit * 0.85, stop)
                .ConfigureAwait(false);
            answers.Add(content);
            return content;
        }
    }
}
