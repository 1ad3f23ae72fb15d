using ZabbixDR.Engine.Configuration.Services;
using ZabbixDR.Engine.Etcd.Config;
using ZabbixDR.Engine.Nodes.Probes;
using ZabbixDR.Engine.Runs.Waits;
using ZabbixDR.Engine.Zabbix;

namespace ZabbixDR.Engine.Observation.Diagnosis;

/// <summary>Reads a node's disk space, its pooler, and the last error of each service that does not work.</summary>
internal sealed class NodeDiagnosis(DeploymentSession deployment, DeploymentState state, INode node, Deadline deadline)
{
    // A service that runs and keeps failing logs that again and again. An older error must not decide the remedy.
    private static readonly TimeSpan s_recent = TimeSpan.FromMinutes(1);
    private static readonly TimeSpan s_longest = TimeSpan.FromDays(7);
    private static readonly string s_suspended = NodeScript.Read("suspended.sh");

    private PoolerSettings? Pooler =>
        node.Definition.Roles.Contains(NodeRole.Postgres) ? state.Topology.Pooler : null;

    public static Task<NodeReading> ReadAsync(
        DeploymentSession deployment,
        DeploymentState state,
        NodeReading reading,
        Task<Fact<IReadOnlyDictionary<string, ServiceHistory>>> histories,
        Deadline deadline) =>
        reading.State == NodeState.Reachable
            ? new NodeDiagnosis(deployment, state, deployment.Nodes.Get(reading.Name), deadline)
                .ReadAsync(reading, histories)
            : Task.FromResult(reading);

    private async Task<NodeReading> ReadAsync(
        NodeReading reading, Task<Fact<IReadOnlyDictionary<string, ServiceHistory>>> histories)
    {
        var (companions, frontend) = (ReadCompanionsAsync(histories), ReadFrontendAsync());
        var folders = state.Zabbix.FoldersOf(node.Name);
        var disks = deadline.AskAsync(
            node.Name, "Reading the disk space", stop => NodeDisks.ReadAsync(state.Topology, node, folders, stop));
        var suspended = deadline.AskAsync(node.Name, "Listing processes", stop => ListSuspendedAsync(reading, stop));
        var pooler = ReadPoolerAsync();
        var (stopFiles, blocks) = (ReadStopFilesAsync(), ReadBlocksAsync());
        var services = await Task.WhenAll(reading.Services.Select(DiagnoseAsync)).ConfigureAwait(false);
        var (processes, unlisted) = await suspended.ConfigureAwait(false);
        var (stopped, blocked) = (await stopFiles.ConfigureAwait(false), await blocks.ConfigureAwait(false));
        var (unit, unread) = await pooler.ConfigureAwait(false);
        return reading with
        {
            Disks = await disks.ConfigureAwait(false),
            Services = [.. services.Select(WithSuspended)],
            Pooler = new(unit is null ? null : WithSuspended(unit), unread),
            Companions = await companions.ConfigureAwait(false),
            Frontend = await frontend.ConfigureAwait(false),
            StopFiles = stopped.Value ?? [],
            WriteBlocks = blocked.Value,
            Unread = [.. reading.Unread, .. new[] { unlisted, stopped.Unknown, blocked.Unknown }.OfType<DrException>()],
        };

        ServiceReading WithSuspended(ServiceReading service) =>
            service with { Suspended = processes?[service.Unit].FirstOrDefault() };
    }

    private async Task<Fact<AuxiliaryReading>> ReadCompanionsAsync(
        Task<Fact<IReadOnlyDictionary<string, ServiceHistory>>> histories)
    {
        var (known, late) = await histories.ConfigureAwait(false);
        var read = known is null ? new(null, late) : await deadline.AskAsync(
            node.Name,
            "Listing the enabled services",
            stop => AuxiliaryReading.ReadAsync(state.Topology, node, known[node.Name], stop)).ConfigureAwait(false);
        var services = await Task.WhenAll((read.Value?.Services ?? []).Select(WithLogAsync)).ConfigureAwait(false);
        return read.Value is { } found ? new(found with { Services = services }) : read;

        Task<ServiceReading> WithLogAsync(ServiceReading service) => AuxiliaryReading.IsDown(service)
            ? WithErrorAsync(service, _ => Task.FromResult(new ServiceLog(service.Unit)))
            : Task.FromResult(service);
    }

    // A frontend may hang on a lost database. That must not delay the advice for a more urgent fault.
    private Task<Fact<FrontendAnswer[]>> ReadFrontendAsync() =>
        state.Primary is not null && state.Nodes.All(one => one.State == NodeState.Reachable)
            ? deadline.AskAsync(
                node.Name, "Asking the frontend", stop => FrontendAnswer.ReadAsync(state.Topology, node, stop))
            : Task.FromResult<Fact<FrontendAnswer[]>>(default);

    private Task<Fact<IReadOnlyList<StopFile>>> ReadStopFilesAsync() =>
        state.Topology is { PgBackRest: not null, Postgres.MonitorUser: null }
        && node.Definition.Roles.Any(role => role is NodeRole.Postgres or NodeRole.Repository)
            ? deadline.AskAsync(node.Name, "Listing stop files", stop => StopFile.ReadAsync(deployment, node, stop))
            : Task.FromResult<Fact<IReadOnlyList<StopFile>>>(default);

    private Task<Fact<WriteBlocks>> ReadBlocksAsync() =>
        state.Primary is { Facts.Value: not null } primary && primary.Name == node.Name
            ? deadline.AskAsync(
                node.Name, WriteBlocks.Tried, stop => WriteBlocks.ReadAsync(deployment.Postgres, state, node, stop))
            : Task.FromResult<Fact<WriteBlocks>>(default);

    // The watch takes seconds. A standby that only lacks a primary must not delay the advice by them.
    private async Task<ServiceReading> WithProgressAsync(ServiceReading patroni)
    {
        var server = state.Servers.FirstOrDefault(one => one.Name == node.Name);
        if (server is not { IsWriter: not true, Patroni.Status: not null } || state.IsFollowing(server)
            || (state.Primary is null && server.Facts.Value is not null)
            || state.Topology.Postgres!.MonitorUser is not null)
        {
            return patroni;
        }

        var (progress, _) = await deadline
            .AskAsync(node.Name, "Watching PostgreSQL", stop => ServerProgress.ReadAsync(state, node, patroni, stop))
            .ConfigureAwait(false);
        return patroni with { Progress = progress };
    }

    private async Task<ServiceReading> DiagnoseAsync(ServiceReading service)
    {
        var zabbix = state.Zabbix;
        var port = service.Role switch
        {
            // With HA, each frontend and every active agent must reach whichever server is active.
            NodeRole.ZabbixServer when zabbix.Active is { } active && zabbix.NodeOf(active) == node.Name
                && state.Readings.Zabbix.Count > 1 => TryPortAsync(active.Port, IsOther, active.Address),

            // A load balancer drops a primary whose Patroni it cannot ask.
            NodeRole.Postgres when node.Name == state.Primary?.Name && zabbix.Unreported.Count > 0
                && state.Topology.Patroni is { } patroni => TryPortAsync(patroni.RestPort, IsOther),

            // A Zabbix server that has lost its session may log only that, and not why it gets no new one.
            NodeRole.Postgres when node.Name == state.Primary?.Name && zabbix.Unreported.Count > 0
                && state.Topology is { Pooler: null, Postgres: { } postgres } => TryPortAsync(postgres.Port, IsOther),
            _ => Task.FromResult<string?>(null),
        };
        if (!Works(service.Role) || service is { Role: NodeRole.ZabbixServer, HasJustRestarted: true })
        {
            var role = service.Role;
            service = await WithErrorAsync(service, stop => ServiceLog.FindAsync(state.Topology, node, role, stop))
                .ConfigureAwait(false);
        }

        if (service.Role == NodeRole.ZabbixServer && state.Primary is { } primary
            && (service.IsStopped || service.HasJustRestarted || zabbix.Unreported.Any(one => one.Name == node.Name)))
        {
            service = await WithFitAsync(service, deployment.Nodes.Get(primary.Name)).ConfigureAwait(false);
        }

        if (service is { Role: NodeRole.Etcd, Error.Value.Kind: FaultKind.Certificate })
        {
            service = await WithCertificateFaultAsync(service).ConfigureAwait(false);
        }

        if (service.Role == NodeRole.Postgres)
        {
            service = await WithProgressAsync(service).ConfigureAwait(false);
        }

        return service with { ClosedPort = await port.ConfigureAwait(false) };

        bool IsOther(NodeReading other) => other.Name != node.Name;
    }

    private async Task<ServiceReading> WithFitAsync(ServiceReading zabbix, INode primary)
    {
        var fit = await deadline.AskAsync<SchemaFit>(node.Name, "Comparing Zabbix with its database", async stop =>
            await ZabbixVersion.ReadAsync(deployment.Postgres, primary, stop).ConfigureAwait(false) is { } schema
                ? (await SchemaFit.ReadAsync(node, zabbix.Unit, schema, stop).ConfigureAwait(false))!
                : null!).ConfigureAwait(false);
        return zabbix.Error.Value?.Start is { } start && fit.Value?.IsOf(start) is false
            ? zabbix with { Fit = fit, Error = default }
            : zabbix with { Fit = fit };
    }

    // A peer that rejects a member's certificate tells it only "bad certificate". The files say why.
    private async Task<ServiceReading> WithCertificateFaultAsync(ServiceReading etcd)
    {
        var (files, _) = await deadline.AskAsync(node.Name, "Reading etcd's certificates", ReadAsync)
            .ConfigureAwait(false);
        var faults = files?.Select(file => file.WhyUnusable(state.At)).OfType<string>();
        return etcd with { CertificateFault = faults?.FirstOrDefault() };

        async Task<CertificateReading[]> ReadAsync(CancellationToken stop)
        {
            var own = await EtcdStartup.ReadAsync(node, etcd.Unit, stop).ConfigureAwait(false);
            return await EtcdCertificateFiles.ReadAsync(node, own, stop).ConfigureAwait(false);
        }
    }

    private async Task<ServiceReading> WithErrorAsync(
        ServiceReading service, Func<CancellationToken, Task<ServiceLog>> find)
    {
        // A log can have secrets, so the profile Observe reads none.
        if (state.Topology.Postgres?.MonitorUser is not null)
        {
            return service;
        }

        var (read, failure) = await deadline.AskAsync(node.Name, $"Reading the log of {service.Unit}", ReadAsync)
            .ConfigureAwait(false);
        return read ?? service with { Error = new(null, failure) };

        async Task<ServiceReading> ReadAsync(CancellationToken stop)
        {
            var log = await find(stop).ConfigureAwait(false);
            var sinceStart = (service.Age < s_longest ? service.Age : s_longest) + s_recent;
            var isRunning = service.ActiveState == "active";
            var error = await WithinAsync(isRunning ? s_recent : sinceStart).ConfigureAwait(false);
            var isReporting = service.Role == NodeRole.ZabbixServer && state.Zabbix.Unreported.Count == 0;
            var earlier = isRunning && error is null && !isReporting
                ? await WithinAsync(sinceStart).ConfigureAwait(false)
                : null;
            return service with { Error = new(error), EarlierError = earlier, LogFile = log.File };

            Task<ServiceError?> WithinAsync(TimeSpan time) =>
                log.ReadErrorAsync(node, time, isRestarting: service.Restarts > 0, stop);
        }
    }

    private bool Works(NodeRole role) => role switch
    {
        NodeRole.Etcd => state.Etcd.Healthy.Contains(node.Name),

        // The active server reports even while it cannot store a value.
        NodeRole.ZabbixServer =>
            state.Zabbix.ReportOf(node.Name) is { Status: ZabbixHaStatus.Standby } own && !ZabbixRules.IsDown(own),
        _ => state.Servers.FirstOrDefault(one => one.Name == node.Name) is { Facts.Value: { } facts } server
            && (!state.Topology.Layout().HasPatroni || state.MemberOf(server) is { IsAnswering: true, Host: not null })
            && (server == state.Primary ? Archives(facts.Archiver) : state.IsFollowing(server)),
    };

    // PostgreSQL does not count a command that the shell cannot run: its archiver ends instead (shell_archive.c).
    private static bool Archives(PgArchiver archiver) =>
        !archiver.IsFailing && (archiver.OldestWaiting ?? TimeSpan.Zero) < TimeSpan.FromSeconds(3);

    private async Task<Fact<ServiceReading>> ReadPoolerAsync()
    {
        if (Pooler is not { } pooler)
        {
            return default;
        }

        var read = await deadline.AskAsync(node.Name, "Asking the pooler", AskAsync).ConfigureAwait(false);
        var isMissed = node.Name == state.Primary?.Name && state.Zabbix is { UsesPooler: true, Unreported: [_, ..] };
        if (read.Value is not { } unit || (unit.Silence is null && !isMissed))
        {
            return read;
        }

        var closed = unit.Silence is null
            ? TryPortAsync(pooler.Port, other => state.Zabbix.Unreported.Any(one => one.Name == other.Name))
            : Task.FromResult<string?>(null);
        unit = await WithErrorAsync(unit, stop => ServiceLog.FindAsync(pooler, node, stop)).ConfigureAwait(false);
        return new(unit with { ClosedPort = await closed.ConfigureAwait(false) });

        async Task<ServiceReading> AskAsync(CancellationToken stop)
        {
            var units = await ServiceReading.ReadAsync(node, [(NodeRole.Postgres, pooler.Unit)], stop)
                .ConfigureAwait(false);

            // A load balancer on the same host may be its only client.
            var listeners = state.Servers.First(server => server.Name == node.Name).Listeners.Value;
            var isLocal = listeners?.Contains((pooler.Port, false)) is true;
            var at = new DatabaseAddress(isLocal ? "localhost" : node.Definition.Address, pooler.Port);
            using var shorter = new Deadline(deadline.Limit / 2, stop);
            var (silence, late) = await shorter.AskAsync(node.Name, $"Connecting to {at}", ProbeAsync)
                .ConfigureAwait(false);
            return units[0] with { Silence = silence is "" ? null : silence ?? late!.Finding };

            async Task<string> ProbeAsync(CancellationToken probe) =>
                await DatabaseProbe.WhySilentAsync(node, at, probe).ConfigureAwait(false) ?? "";
        }
    }

    private async Task<string?> TryPortAsync(int port, Func<NodeReading, bool> isClient, string? published = null)
    {
        List<INode> clients =
        [
            .. state.Nodes.Where(other => other.State == NodeState.Reachable && isClient(other))
                .Where(other => other.Node.Roles.Any(role => role is NodeRole.Postgres or NodeRole.ZabbixServer))
                .Select(other => deployment.Nodes.Get(other.Name)),
        ];
        var (why, _) = await deadline.AskAsync(node.Name, "Trying its port", AskAsync).ConfigureAwait(false);
        return why is "" ? null : why;

        // A service may listen on another network than SSH does.
        async Task<string> AskAsync(CancellationToken stop)
        {
            var own = node.Definition.Address;
            var addresses = published is null or "" or "localhost" or "127.0.0.1" ? [own] : new[] { own, published };
            var closed = await Task.WhenAll(
                addresses.Distinct().Select(address => PortTrial.WhyClosedAsync(clients, address, port, stop)))
                .ConfigureAwait(false);
            return closed.Contains(null) ? "" : closed[^1]!;
        }
    }

    private async Task<ILookup<string, string>> ListSuspendedAsync(NodeReading reading, CancellationToken cancellation)
    {
        var units = reading.Services.Select(service => service.Unit).Append(Pooler?.Unit).OfType<string>();
        var command = new ObservingCommand("sh", ["-c", s_suspended, "zabbixdr", .. units])
        {
            IsQuick = true,
            Title = "a script that lists suspended processes",
        };
        var printed = await node.RunAsync(command, cancellation).ConfigureAwait(false);
        return printed.Lines.Select(line => line.Split(' ', 2)).Where(fields => fields.Length == 2)
            .ToLookup(fields => fields[0], fields => SafeText.Of(fields[1]));
    }
}
