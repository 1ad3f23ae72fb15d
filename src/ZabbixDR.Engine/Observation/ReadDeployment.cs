using System.Collections.Concurrent;
using ZabbixDR.Engine.Observation.History;
using ZabbixDR.Engine.PgBackRest.Info;
using ZabbixDR.Engine.Runs.Leftovers;

namespace ZabbixDR.Engine.Observation;

/// <summary>
/// Reads the deployment or parts of it: all questions to all nodes at once, with one short time limit. A dead site
/// therefore costs this limit once, and not the connect timeouts of its nodes. If a host is on but slow, or silent
/// behind a jump host, its open questions get more time: a late answer must not look like a loss.
/// </summary>
public static class ReadDeployment
{
    /// <summary>The time limit where the topology does not set access.connectTimeout.</summary>
    public static TimeSpan DefaultTimeLimit { get; } = new AnswerLimits(null).Usual;

    /// <summary>Reads the state. A part that does not answer is unknown in the result, and never an error.</summary>
    /// <param name="timeLimit">The longest wait for all answers together, unless a host is on but slower.</param>
    public static Task<DeploymentState> RunAsync(
        DeploymentSession deployment, TimeSpan timeLimit, CancellationToken cancellation) =>
        PartsAsync(deployment, StateParts.All, timeLimit, cancellation);

    /// <summary>Reads some parts of the state.</summary>
    internal static Task<DeploymentState> PartsAsync(
        DeploymentSession deployment, StateParts parts, TimeSpan timeLimit, CancellationToken cancellation) =>
        ReadAsync(deployment, new Questions(parts), timeLimit, cancellation);

    /// <summary>
    /// Reads the parts on which a change is decided. etcd, and the servers' roles if they are read without details,
    /// have the time limits of their clients instead of the short one.
    /// </summary>
    internal static async Task<DeploymentState> ForChangeAsync(
        DeploymentSession deployment, StateParts parts, CancellationToken cancellation)
    {
        await deployment.Nodes.PrepareAsync(cancellation).ConfigureAwait(false);
        var areRolesAlone = parts.HasFlag(StateParts.ServerRoles) && !parts.HasFlag(StateParts.ServerDetails);
        var questions = new Questions(parts)
        {
            Etcd = parts.HasFlag(StateParts.Etcd) ? EtcdReading.ReadSettledAsync(deployment, cancellation) : null,
            Servers = areRolesAlone ? ReadServerRoles.RunAsync(deployment, parts, cancellation) : null,
        };
        return await ReadAsync(deployment, questions, deployment.Limits().Usual, cancellation).ConfigureAwait(false);
    }

    /// <summary>As <see cref="ForChangeAsync"/>. Without a primary, it adds where the WAL ends.</summary>
    internal static async Task<DeploymentState> WithWalEndsAsync(
        DeploymentSession deployment, StateParts parts, CancellationToken cancellation)
    {
        var state = await ForChangeAsync(deployment, parts, cancellation).ConfigureAwait(false);
        return await WithWalEndsAsync(deployment, state, cancellation).ConfigureAwait(false);
    }

    /// <summary>The same for a state that was read already.</summary>
    internal static async Task<DeploymentState> WithWalEndsAsync(
        DeploymentSession deployment, DeploymentState state, CancellationToken cancellation)
    {
        if (state.Writers.Count > 0)
        {
            return state;
        }

        var away = state.WasRead(StateParts.Nodes)
            ? state.Nodes.Where(node => node.State != NodeState.Reachable).Select(node => node.Name)
            : state.Servers.Where(server => server.Postgres.Unknown is { IsAway: true }).Select(server => server.Name);
        var found = RunLeftovers.Unread(deployment.Topology) with { Silent = [.. away] };
        found = await ReadServerData.AddAsync(deployment, found, deployment.Limits().Longer, cancellation)
            .ConfigureAwait(false);
        found = await ReadArchiveEnd.AddAsync(deployment, found, cancellation).ConfigureAwait(false);
        return new DeploymentState(state.Readings with { Leftovers = found });
    }

    /// <summary>Reads the backups again with more time if they were late, which a busy node can cause too.</summary>
    internal static async Task<DeploymentState> WithLateBackupsAsync(
        DeploymentSession deployment, DeploymentState state, CancellationToken cancellation)
    {
        if (!AreLate(state.Backups))
        {
            return state;
        }

        using var deadline = new Deadline(deployment.Limits().Longer, cancellation);
        var backups = await ReadBackupsAsync(deployment, deadline).ConfigureAwait(false);
        state = new DeploymentState(state.Readings with { Backups = backups });
        return await CompareWithPrimaryAsync(deployment, state, deadline).ConfigureAwait(false);
    }

    // The repositories are read at the same time as the primary, and without its history.
    private static async Task<DeploymentState> CompareWithPrimaryAsync(
        DeploymentSession deployment, DeploymentState state, Deadline deadline)
    {
        if (!state.WasRead(StateParts.ServerRoles | StateParts.Backups)
            || state is not { Primary: { Postgres.Answer: { } status } primary, Backups.Value: { } content })
        {
            return state;
        }

        var node = deployment.Nodes.Get(primary.Name);
        var isBehind = state.WasRead(StateParts.ServerDetails) && content.Failures is []
            && primary.Facts.Value is { } facts && ArchiveLag.Behind(facts, content) is not [];
        var backups = await deadline.AskAsync(primary.Name, "Reading the backups", async stop =>
        {
            var current = !isBehind
                ? content
                : await SharedReads.Anew(() => deployment.PgBackRest.ReadAsync(node, null, stop)).ConfigureAwait(false);
            return await HistoryInService
                .AddAsync(deployment, (node, status.Timeline, status.SystemIdentifier), current, stop)
                .ConfigureAwait(false);
        }).ConfigureAwait(false);
        return backups.Value is null && !isBehind ? state : new(state.Readings with { Backups = backups });
    }

    private static async Task<DeploymentState> ReadAsync(
        DeploymentSession deployment, Questions questions, TimeSpan timeLimit, CancellationToken cancellation)
    {
        await deployment.Nodes.PrepareAsync(cancellation).ConfigureAwait(false);

        // On a slow host, the logins alone can take the first limit. So the longer one counts from its end.
        var more = timeLimit < deployment.Limits().Longer ? deployment.Limits().Longer : TimeSpan.Zero;
        using var deadline = new Deadline(timeLimit, timeLimit + more, cancellation);
        var state = await AskAsync(deployment, questions, deadline, cancellation).ConfigureAwait(false);
        cancellation.ThrowIfCancellationRequested();
        if (deadline.HasPassed && await deadline.IsExtendedAsync().ConfigureAwait(false))
        {
            timeLimit = deployment.Limits().Longer;
        }

        using var comparing = new Deadline(timeLimit + more, cancellation);
        state = await CompareWithPrimaryAsync(deployment, state, comparing).ConfigureAwait(false);
        return state.WasRead(StateParts.All)
            ? await ReadCauses.RunAsync(deployment, state, timeLimit, cancellation).ConfigureAwait(false)
            : state;
    }

    private static bool AreLate(Fact<StanzaContent> backups) =>
        (backups.Value?.Failures ?? [backups.Unknown!]).Any(failure => failure is { Kind: DrErrorKind.Timeout });

    private static async Task<DeploymentState> AskAsync(
        DeploymentSession deployment, Questions questions, Deadline deadline, CancellationToken cancellation)
    {
        var (topology, parts, all) = (deployment.Topology, questions.Parts, deployment.Nodes);
        var nodes = OnEachAsync(StateParts.Nodes, all.All, node => NodeReading.ReadAsync(topology, node, deadline));
        var servers = questions.Servers ?? OnEachAsync(
            StateParts.ServerRoles,
            topology.Postgres is null ? [] : all.With(NodeRole.Postgres),
            node => parts.HasFlag(StateParts.ServerDetails)
                ? ServerReading.ReadAsync(deployment, node, deadline)
                : ServerReading.ReadRoleAsync(deployment, node, deadline));
        var etcd = questions.Etcd ?? (parts.HasFlag(StateParts.Etcd)
            ? EtcdReading.ReadAllAsync(deployment, deadline)
            : Task.FromResult<EtcdReading[]>([]));
        var zabbix = OnEachAsync(
            StateParts.Zabbix,
            all.With(NodeRole.ZabbixServer),
            node => ZabbixReading.ReadAsync(topology, node, deadline));
        var backups = parts.HasFlag(StateParts.Backups)
            ? BackupsAsync()
            : Task.FromResult<Fact<StanzaContent>>(default);
        await Task.WhenAll(nodes, servers, etcd, zabbix, backups).ConfigureAwait(false);
        return new DeploymentState(new Readings(topology, Clock.Now)
        {
            Parts = parts,
            Nodes = await nodes.ConfigureAwait(false),
            Etcd = await etcd.ConfigureAwait(false),
            Servers = await servers.ConfigureAwait(false),
            Zabbix = await zabbix.ConfigureAwait(false),
            Backups = await backups.ConfigureAwait(false),
        });

        Task<T[]> OnEachAsync<T>(StateParts part, IReadOnlyList<INode> asked, Func<INode, Task<T>> read) =>
            Task.WhenAll((parts.HasFlag(part) ? asked : []).Select(read));

        // A dead repository alone must not delay the state. It gets more time only where a host is awaited anyway.
        async Task<Fact<StanzaContent>> BackupsAsync()
        {
            var first = await ReadBackupsAsync(deployment, deadline).ConfigureAwait(false);
            if (!AreLate(first) || !await deadline.IsExtendedAsync().ConfigureAwait(false))
            {
                return first;
            }

            using var longer = new Deadline(deployment.Limits().Longer, cancellation);
            return await ReadBackupsAsync(deployment, longer).ConfigureAwait(false);
        }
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

    /// <summary>The parts to read. Those that have time limits of their own are under way.</summary>
    private sealed record Questions(StateParts Parts)
    {
        public Task<EtcdReading[]>? Etcd { get; init; }

        public Task<ServerReading[]>? Servers { get; init; }
    }
}
