using System.Threading.Channels;
using ZabbixDR.Engine.Cluster;
using ZabbixDR.Engine.Recovery.Acceptance;
using ZabbixDR.Engine.Recovery.Copy.Space;
using ZabbixDR.Engine.Recovery.Steps.Postgres;
using ZabbixDR.Engine.Recovery.Steps.Zabbix;
using ZabbixDR.Engine.Zabbix;

namespace ZabbixDR.Engine.Recovery.Steps.History;

/// <summary>
/// Carries history and trends from kept data into the database in use, while Zabbix runs. It keeps no record of what it
/// has done: each attempt compares both databases.
/// </summary>
/// <param name="source">The kept data.</param>
/// <param name="zabbix">The nodes on which the active Zabbix server may be restarted.</param>
/// <param name="change">Gives a node for changes, under the lock that the caller has.</param>
internal sealed class CarryHistory(
    DeploymentSession deployment,
    HistorySource source,
    IReadOnlyList<INode> zabbix,
    Func<INode, CancellationToken, Task<IChangingNode>> change)
{
    // A server writes its caches before it ends.
    private static readonly TimeSpan s_restart = TimeSpan.FromMinutes(20);
    private static readonly TimeSpan s_cleanUp = TimeSpan.FromSeconds(10);

    private PostgresSettings Postgres => deployment.Topology.Postgres!;

    /// <summary>Throws unless the kept data is on the primary's node.</summary>
    /// <exception cref="DrException"><c>KeptDataNotOnPrimary</c>, and those of <see cref="FindPrimary"/>.</exception>
    public static async Task<INode> RequirePrimaryAsync(
        DeploymentSession deployment, HistorySource source, CancellationToken cancellation)
    {
        var primary = (await FindPrimary.ForWriteAsync(deployment, cancellation).ConfigureAwait(false)).Node;
        return primary.Name == source.Node ? primary : throw HistoryErrors.KeptDataNotOnPrimary(source, primary.Name);
    }

    /// <summary>Carries them.</summary>
    /// <param name="cancellation">Ends it. The slices that are complete stay.</param>
    /// <exception cref="DrException">Those of <see cref="HistoryErrors"/> and <see cref="INode"/>.</exception>
    public async Task<ZabbixHistoryRestore> RunAsync(
        IProgress<OperationMessage>? messages, CancellationToken cancellation)
    {
        var clock = ElapsedTimer.StartNew();
        var primary = await RequirePrimaryAsync(deployment, source, cancellation).ConfigureAwait(false);
        var server = await FindServerAsync(primary, cancellation).ConfigureAwait(false);
        var node = await change(primary, cancellation).ConfigureAwait(false);

        // Another attempt may run meanwhile. The server's folder is then its own.
        var scripts = $"{server.Folder}/{RunIdentity.NewId(Clock.Now)}";
        var leftover = scripts;
        try
        {
            var (schema, tables) = await SendScriptsAsync(node, server, scripts, cancellation).ConfigureAwait(false);
            var names = tables.Select(table => $"{schema.Quoted}.{table.Name}");
            var guard = DiskGuard.For(deployment, primary, names, [], messages);
            var compression = new ChunkCompression(node, Postgres, schema, guard, messages);
            var disks = new HistorySpace(tables, source.After.ToUnixTimeSeconds(), guard, compression);
            leftover = server.Folder;
            var (output, restarted) = await FollowAsync(
                node, HistoryScript.Command(server, scripts), AnswerAsync, messages, cancellation)
                .ConfigureAwait(false);
            if (output.Result is not { } counts)
            {
                leftover = scripts;
                throw HistoryErrors.HistoryCarriedByAnother(source);
            }

            await disks.FinishAsync(cancellation).ConfigureAwait(false);
            return new ZabbixHistoryRestore
            {
                Node = source.Node,
                Path = source.Path,
                After = counts.After.ToUniversalTime(),
                Items = counts.Items,
                Values = counts.Values,
                Trends = counts.Trends,
                Unpaired = output.Unpaired,
                UnpairedCount = output.Unpaired.Count,
                Restarted = restarted,
                Elapsed = clock.Elapsed,
            };

            async Task AnswerAsync(HistoryOutput.Space space)
            {
                var allowed = await disks.CheckAsync(space, cancellation).ConfigureAwait(false);
                var link = new ChangingCommand("ln", "-s", $"{allowed}", $"{scripts}/answer") { User = Postgres.User };
                await node.RunAsync(link, cancellation).ConfigureAwait(false);
            }
        }
        finally
        {
            // The next attempt removes what stays.
            using var limit = Clock.Limit(s_cleanUp, CancellationToken.None);
            Task removal = node.RunAsync(AsOwner.Remove(leftover), limit.Token);
            await removal.ConfigureAwait(ConfigureAwaitOptions.SuppressThrowing);
        }
    }

    private async Task<StandaloneServer> FindServerAsync(INode primary, CancellationToken cancellation)
    {
        var live = await ServerToRecover.LookAsync(deployment, primary, source.Run, cancellation).ConfigureAwait(false);
        return new StandaloneServer($"{source.Run}-kept", live.BinDirectory, source.Path, live.DataDirectory, Postgres)
        {
            ConfigDirectory = live.ConfigDirectory,
            Options = StandaloneSettings.Arguments(StandaloneSettings.ForKeptData(Postgres)),
        };
    }

    private async Task<(ZabbixSchema Schema, IReadOnlyList<ValueTable> Tables)> SendScriptsAsync(
        IChangingNode node, StandaloneServer server, string scripts, CancellationToken cancellation)
    {
        var schema = await ZabbixSchema.RequireAsync(node, Postgres, cancellation).ConfigureAwait(false);
        var tables = await ValueTables.ReadAsync(node, Postgres, schema, cancellation).ConfigureAwait(false);
        var settings = HistoryScript.Settings(source, tables, mayRestart: zabbix.Count > 0);
        using var archive = HistoryScript.Archive(scripts[(server.Folder.Length + 1)..], schema, settings);
        var unpack = new ChangingCommand("tar", "-xmf", "-", "-C", server.Folder)
        {
            User = Postgres.User,
            Input = archive,
        };
        await server.MakeFolderAsync(node, cancellation).ConfigureAwait(false);
        await node.RunAsync(unpack, cancellation).ConfigureAwait(false);
        return (schema, tables);
    }

    private async Task<(HistoryOutput Output, string? Restarted)> FollowAsync(
        IChangingNode node, ChangingCommand script, Func<HistoryOutput.Space, Task> answer,
        IProgress<OperationMessage>? messages, CancellationToken cancellation)
    {
        var wanted = new TaskCompletionSource(TaskCreationOptions.RunContinuationsAsynchronously);
        var checks = Channel.CreateUnbounded<HistoryOutput.Space>();
        var output = new HistoryOutput(messages, () => wanted.TrySetResult(), space => checks.Writer.TryWrite(space));
        using var stop = CancellationTokenSource.CreateLinkedTokenSource(cancellation);
        Task running = ServerCrash.WatchAsync(node.RunAsync(script, output.Take, stop.Token));
        try
        {
            while (checks.Reader.ReadAsync(stop.Token).AsTask() is var check
                && await Task.WhenAny(running, wanted.Task, check).ConfigureAwait(false) == check)
            {
                await answer(await check.ConfigureAwait(false)).ConfigureAwait(false);
            }

            var restarted = running.IsCompleted
                ? null
                : await RestartAsync(messages, cancellation).ConfigureAwait(false);
            await running.ConfigureAwait(false);
            return (output, restarted);
        }
        catch (DrException) when (output.Unmatched is { } pattern)
        {
            throw HistoryErrors.ExcludedItemUnknown(source, pattern);
        }
        finally
        {
            await stop.CancelAsync().ConfigureAwait(false);
            await running.ConfigureAwait(ConfigureAwaitOptions.SuppressThrowing);
        }
    }

    // Zabbix has no command that empties its value cache. systemd completes the restart if the connection breaks.
    private async Task<string> RestartAsync(IProgress<OperationMessage>? messages, CancellationToken cancellation)
    {
        var hosts = await ZabbixHosts.ReadAsync(deployment, zabbix, cancellation).ConfigureAwait(false);
        var servers = (await ReadZabbixHaNodes.RunAsync(deployment, cancellation).ConfigureAwait(false)).Nodes;
        var active = servers.Where(server => server.Status == ZabbixHaStatus.Active)
            .MinBy(server => server.Age.Duration())
            ?? throw HistoryErrors.ZabbixNotRestarted("it has just stopped");
        var host = hosts.Of(active)
            ?? throw HistoryErrors.ZabbixNotRestarted($"its host is not in the topology ({active.Address})");
        messages?.Report(OperationMessage.Of(new OperationProgress($"Restarting the Zabbix server on {host.Name}")));
        try
        {
            await SchemaMismatch.RequireNoUpgradeAsync(deployment, host, cancellation).ConfigureAwait(false);
            var paths = await deployment.SettingsOf(host, cancellation).PathsAsync().ConfigureAwait(false);
            var unit = paths.ZabbixServerUnit;
            var restart = new ChangingCommand("systemctl", "restart", unit) { User = "root", TimeLimit = s_restart };
            var changed = await change(host, cancellation).ConfigureAwait(false);
            await changed.RunAsync(restart, cancellation).ConfigureAwait(false);
            return host.Name;
        }
        catch (DrException failure)
        {
            throw HistoryErrors.ZabbixNotRestarted(failure.Finding, failure);
        }
    }
}
