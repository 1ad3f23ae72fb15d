using System.Text.Json.Nodes;
using ZabbixDR.Engine.Cluster;
using ZabbixDR.Engine.Patroni.Config;
using ZabbixDR.Engine.PgBackRest;

namespace ZabbixDR.Engine.Backups.Archiving;

/// <summary>
/// Turns WAL archiving on in a Patroni cluster: it sets the dynamic configuration, restarts PostgreSQL where that is
/// needed and wanted, and verifies that a segment arrives in every repository.
/// </summary>
public sealed class EnableWalArchiving : IWalArchiving
{
    private static readonly TimeSpan s_pause = TimeSpan.FromSeconds(1);

    // Patroni names a restarted standby as synchronous in one of its next loops.
    private static readonly TimeSpan s_settling = TimeSpan.FromMinutes(1);

    private static readonly string[] s_settings =
        ["archive_mode", "archive_command", "archive_timeout", "restore_command"];

    private readonly DeploymentSession _deployment;
    private readonly ArchivingRequest _request;
    private readonly ArchivingTarget _target;
    private readonly INode _leader;
    private readonly ConfigurePatroni _configuration;
    private readonly IReadOnlyList<string> _pending;

    private EnableWalArchiving(
        DeploymentSession deployment,
        ArchivingRequest request,
        ArchivingTarget target,
        INode leader,
        ConfigurePatroni configuration,
        IReadOnlyList<string> pending)
    {
        _deployment = deployment;
        _request = request;
        _target = target;
        _leader = leader;
        _configuration = configuration;
        _pending = pending;
    }

    /// <inheritdoc/>
    public string Scope => _deployment.Patroni.Settings.Scope;

    /// <inheritdoc/>
    public IReadOnlyList<string> Warnings { get; private init; } = [];

    /// <inheritdoc/>
    public bool ReplacesOtherArchiver => Replaced.Count > 0;

    /// <inheritdoc/>
    public bool IsDone => _configuration.Changes.Count == 0 && !(_request.Restart && _pending.Count > 0);

    private IReadOnlyList<string> Replaced { get; init; } = [];

    // What Patroni's configuration gives each node while it is a standby.
    private Dictionary<string, string> RestoreCommands { get; init; } = [];

    /// <summary>Reads every node and determines the changes. Changes nothing.</summary>
    /// <exception cref="DrException">
    /// <c>ArchivingUnprepared</c>, with the reason of each node; <c>ArchivingOverridden</c>; <c>RepositoryUnready</c>;
    /// <c>OtherArchiverInUse</c>; <c>SectionMissing</c>, those of <see cref="FindPrimary"/> and of
    /// <see cref="PgBackRestClient.ReadAsync"/>.
    /// </exception>
    public static async Task<EnableWalArchiving> PrepareAsync(
        DeploymentSession deployment, ArchivingRequest request, CancellationToken cancellation)
    {
        var target = WalArchiving.TargetOf(deployment, request);
        var nodes = await ReadNodesAsync(deployment, new(target), cancellation).ConfigureAwait(false);
        var leader = (await FindPrimary.RunAsync(deployment, cancellation).ConfigureAwait(false)).Node;
        await WalArchiving.RequireReadyAsync(deployment, leader, request, cancellation).ConfigureAwait(false);
        var archivers = await Task.WhenAll(deployment.Patroni.Nodes.Select(
            node => deployment.Postgres.GetArchiverAsync(node, cancellation))).ConfigureAwait(false);
        Array.ForEach(archivers, one => ArchivingOverrides.RequireNoLibrary(one.Node, one.ArchiveLibrary));

        // First, because it makes each Patroni read the DCS: see ConfigurePatroni.PrepareAsync.
        var pending = await PendingAsync(deployment, cancellation).ConfigureAwait(false);
        var current = await deployment.Patroni.GetConfigurationAsync(leader, cancellation).ConfigureAwait(false);
        var replaced = OtherArchiver.RequireConsent(request, target, DynamicArchiving.Commands(current, archivers));
        var desired = DynamicArchiving.Of(current, target, [.. nodes.Select(one => one.Patroni)]);
        var after = PatroniPatch.Between(current, desired).Result;
        var warnings = CheckNodes(nodes, target, current, after);
        var configuration = await ConfigurePatroni.PrepareAsync(deployment, desired, cancellation)
            .ConfigureAwait(false);
        return new EnableWalArchiving(deployment, request, target, leader, configuration, pending)
        {
            Warnings = warnings,
            Replaced = replaced,
            RestoreCommands = nodes.ToDictionary(
                one => one.Node, one => new RecoverySettings(after, one.Patroni).RestoreCommand!.Value),
        };
    }

    /// <inheritdoc/>
    public string Title => $"Turn WAL archiving on: cluster {Scope}, stanza {_target.Stanza}";

    /// <inheritdoc/>
    public IEnumerable<string> Actions
    {
        get
        {
            var pending = _pending.Count == 0 ? "" : $"; already pending: {string.Join(", ", _pending)}";
            var leader = _request.Switchover ? $"{_leader.Name} after a switchover" : $"{_leader.Name} last";
            return
            [
                .. _configuration.Changes.Select(change => $"dynamic configuration: {change}"),
                .. Replaced,
                _request.Restart
                    ? $"restart PostgreSQL where a setting needs it: replicas first, {leader}{pending}"
                    : $"no restart: a setting that needs one stays pending (-Restart){pending}",
                "switch a WAL segment and wait for it in every repository",
            ];
        }
    }

    /// <inheritdoc/>
    public async Task<PgWalArchiving> ReportAsync(CancellationToken cancellation)
    {
        var pending = await WaitForSettingsAsync(cancellation).ConfigureAwait(false);
        return await ResultAsync(_leader, [], [], pending, cancellation).ConfigureAwait(false);
    }

    /// <inheritdoc/>
    public async Task<PgWalArchiving> RunAsync(
        ChangePermit permit, IProgress<OperationProgress> progress, CancellationToken cancellation)
    {
        if (_configuration.Changes.Count > 0)
        {
            progress.Report(new OperationProgress("Changing the dynamic configuration"));
            await _configuration.RunAsync(permit, cancellation).ConfigureAwait(false);
        }

        progress.Report(new OperationProgress("Waiting until every member has the settings"));
        var pending = await WaitForSettingsAsync(cancellation).ConfigureAwait(false);
        var restarted = _request.Restart ? pending : [];
        if (restarted.Count > 0)
        {
            await RestartAsync(restarted, permit, progress, cancellation).ConfigureAwait(false);
            pending = await WaitForSettingsAsync(cancellation).ConfigureAwait(false);
        }

        var leader = (await FindPrimary.RunAsync(_deployment, cancellation).ConfigureAwait(false)).Node;
        if (!pending.Contains(leader.Name))
        {
            progress.Report(new OperationProgress("Waiting for a WAL segment in every repository"));
            await WalArchiving.CheckAsync(_deployment, leader, permit, cancellation).ConfigureAwait(false);
        }

        return await ResultAsync(leader, _configuration.Changes, restarted, pending, cancellation)
            .ConfigureAwait(false);
    }

    private static async Task<List<(string Node, PatroniOnNode? Patroni)>> ReadNodesAsync(
        DeploymentSession deployment, ArchivingOverrides overrides, CancellationToken cancellation)
    {
        var outcomes = deployment.Patroni.Nodes.ForEachAsync(
            (node, stop) => overrides.RequireNoneAsync(deployment, node, stop),
            NodeFanOut.DefaultThrottleLimit,
            cancellation);
        var (failures, nodes) = (new List<DrException>(), new List<(string, PatroniOnNode?)>());
        await foreach (var outcome in outcomes.ConfigureAwait(false))
        {
            if (outcome.Failure is { } failure)
            {
                failures.Add(failure);
            }
            else
            {
                nodes.Add((outcome.Node.Name, outcome.Value));
            }
        }

        return failures.Count == 0 ? nodes : throw ArchivingUnprepared(failures);
    }

    private static List<string> CheckNodes(
        List<(string Node, PatroniOnNode? Patroni)> nodes,
        ArchivingTarget target,
        JsonObject before,
        JsonObject after)
    {
        var (failures, warnings) = (new List<DrException>(), new List<(string?, string)>());
        List<(string?, string)> findings = [];
        foreach (var (node, patroni) in nodes)
        {
            var faults = patroni is not null ? RestoreMethods.Faults(patroni, target) : [];
            if (patroni is not null && RestoreMethods.Overridden(patroni, after) is { } overridden)
            {
                faults = faults.Append(overridden);
            }

            findings.AddRange(faults.Select(fault => ((string?)node, $"{fault.Finding}. {fault.Remedy}")));
            try
            {
                if (new ArchivingOverrides(target).CheckRestoreCommand(node, patroni, before, after) is { } text)
                {
                    warnings.Add((node, text));
                }
            }
            catch (DrException failure)
            {
                failures.Add(failure);
            }
        }

        return failures.Count == 0
            ? [.. NameList.Merge(warnings), .. NameList.ByText(findings)]
            : throw ArchivingUnprepared(failures);
    }

    private static async Task<IReadOnlyList<string>> PendingAsync(
        DeploymentSession deployment, CancellationToken cancellation)
    {
        var cluster = await deployment.Patroni.GetClusterAsync(cancellation).ConfigureAwait(false);
        return [.. cluster.Members.Where(member => member.PendingRestart).Select(member => member.Name)];
    }

    // A member reads the DCS once per loop_wait. Then it has the settings, or reports a pending restart.
    private async Task<IReadOnlyList<string>> WaitForSettingsAsync(CancellationToken cancellation)
    {
        var limit = (2 * _configuration.Found.LoopWait) + TimeSpan.FromSeconds(20);
        var last = await Poll.UpTo(s_pause).For(limit).UntilAsync(ReadAsync, read => read.Wrong is null, cancellation)
            .ConfigureAwait(false);
        return last.Wrong is var (node, finding) ? throw NotInEffect(node, finding, limit) : last.Pending;

        async Task<(IReadOnlyList<string> Pending, (string Node, string Finding)? Wrong)> ReadAsync()
        {
            var pending = await PendingAsync(_deployment, cancellation).ConfigureAwait(false);
            return (pending, await FindWrongSettingAsync(pending, cancellation).ConfigureAwait(false));
        }
    }

    private async Task<(string Node, string Finding)?> FindWrongSettingAsync(
        IReadOnlyList<string> pending, CancellationToken cancellation)
    {
        var postgres = _deployment.Postgres;
        foreach (var node in _deployment.Patroni.Nodes.Where(node => !pending.Contains(node.Name)))
        {
            var settings = await postgres.GetSettingsAsync(node, s_settings, cancellation).ConfigureAwait(false);
            var isStandby = await postgres.IsInRecoveryAsync(node, cancellation).ConfigureAwait(false);
            var wrong = settings.FirstOrDefault(setting => !(setting.Key switch
            {
                "archive_mode" => ArchivingTarget.IsOn(setting.Value),
                "archive_command" => _target.IsWantedPush(setting.Value),
                "archive_timeout" => _target.IsTimeout(ArchivingTarget.Seconds(setting.Value)),

                // Patroni sets restore_command only on a server in recovery.
                _ => !isStandby || setting.Value == RestoreCommands[node.Name],
            }));
            if (wrong.Key is not null)
            {
                return (node.Name, $"{wrong.Key} is '{ShownValue.Of(wrong.Key, wrong.Value)}'");
            }
        }

        return null;
    }

    private async Task RestartAsync(
        IReadOnlyList<string> members,
        ChangePermit permit,
        IProgress<OperationProgress> progress,
        CancellationToken cancellation)
    {
        foreach (var member in members.Where(member => member != _leader.Name))
        {
            await RestartAsync(member).ConfigureAwait(false);
        }

        if (!members.Contains(_leader.Name))
        {
            return;
        }

        if (_request.Switchover)
        {
            var switchover = await PrepareSwitchoverAsync(cancellation).ConfigureAwait(false);
            await switchover.RunAsync(permit, _request.TimeLimit, progress, cancellation).ConfigureAwait(false);
        }

        // After a switchover, PostgreSQL has normally restarted already, and this does nothing.
        await RestartAsync(_leader.Name).ConfigureAwait(false);

        async Task RestartAsync(string member)
        {
            var cluster = await _deployment.Patroni.GetClusterAsync(cancellation).ConfigureAwait(false);
            var restart = RestartPatroniMember.Of(_deployment, cluster, member, leaderToo: !_request.Switchover);
            await restart.RunAsync(permit, onlyPending: true, _request.TimeLimit, progress, cancellation)
                .ConfigureAwait(false);
        }
    }

    private async Task<GuardedSwitchover> PrepareSwitchoverAsync(CancellationToken cancellation)
    {
        var prepare = () => DrException.TryAsync(() => GuardedSwitchover.PrepareAsync(
            _deployment, null, acceptsLoss: false, acceptsWalGap: false, cancellation));
        var (switchover, failure) = await Poll.UpTo(s_pause).For(s_settling)
            .UntilAsync(prepare, attempt => attempt.Value is not null, cancellation).ConfigureAwait(false);
        return switchover ?? throw failure!;
    }

    private async Task<PgWalArchiving> ResultAsync(
        INode leader,
        IReadOnlyList<string> changes,
        IReadOnlyList<string> restarted,
        IReadOnlyList<string> pending,
        CancellationToken cancellation)
    {
        var archiver = await _deployment.Postgres.GetArchiverAsync(leader, cancellation).ConfigureAwait(false);
        return new PgWalArchiving
        {
            Scope = Scope,
            Stanza = _target.Stanza,
            Leader = leader.Name,
            Changes = changes,
            Restarted = restarted,
            PendingRestart = pending,
            ArchivedWal = archiver.LastArchivedWal,
            ArchivedAt = archiver.LastArchivedTime,
        };
    }

    /// <error>A node does not answer or overrides the settings, so archiving was not turned on.</error>
    private static DrException ArchivingUnprepared(List<DrException> failures) => DrException.Refusal(
        DrErrorKind.Precondition,
        failures.Count == 1 ? failures[0].Node : null,
        "Preparing WAL archiving",
        string.Join("; ", failures.Select(failure => failure.Message.TrimEnd('.'))),
        "Correct this, then run the command again.");

    private static DrException NotInEffect(string node, string finding, TimeSpan limit) =>
        WalArchiving.ArchivingNotInEffect(
            node,
            $"{finding} after {limit.TotalSeconds:0} s, and Patroni reports no pending restart",
            "If patroni.yml was edited there, run patronictl reload. Otherwise the setting does not come from Patroni: "
            + "look up its source in pg_settings.sourcefile, and read Patroni's log.");
}
