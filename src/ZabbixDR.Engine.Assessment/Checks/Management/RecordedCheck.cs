using ZabbixDR.Engine.Checks.Readiness;
using ZabbixDR.Engine.Checks.Readiness.Configuration;
using ZabbixDR.Engine.Checks.Readiness.Etcd;

namespace ZabbixDR.Engine.Checks.Management;

/// <summary>A check that the profile Observe cannot do. Its results come from the management host's record.</summary>
/// <param name="check">The check as the management host does it.</param>
internal sealed class RecordedCheck(ICheck check) : ICheck
{
    private const string Remedy = "On the management host, Get-DrSchedule shows whether the Readiness job is "
        + "running, and Install-DrSchedule installs or updates it. To write the record now, run "
        + "Publish-DrReadiness there.";

    private readonly Recording _recording = RegisteredCheck.Find(check.Id)!.Recording;

    /// <summary>The ids of the checks in a record.</summary>
    public static IReadOnlyList<string> Ids { get; } =
        [.. RegisteredCheck.All.Where(one => one.Recording != Recording.None).Select(one => one.Id)];

    public string Id => check.Id;

    public string Title => check.Title;

    /// <summary>The check as the login user of a topology does it.</summary>
    public static ICheck For(ICheck check, DrTopology topology) =>
        Sections.OnlyObserves(topology) is not null && Ids.Contains(check.Id) ? new RecordedCheck(check) : check;

    // The management host's topology decides that.
    public string? NotApplicable(DrTopology topology) =>
        _recording == Recording.OfEtcd ? check.NotApplicable(topology) : null;

    public async Task<IReadOnlyList<DrCheck>> RunAsync(CheckContext context, CancellationToken cancellation)
    {
        if (_recording == Recording.OfEtcd)
        {
            return await UnlessRefusedAsync(context, cancellation).ConfigureAwait(false);
        }

        var topology = context.Deployment.Topology;
        var (record, failure) = await DrException.TryAsync(() => context.RecordAsync(cancellation))
            .ConfigureAwait(false);
        var obstacle = WhyNot(record, Id, context.Now, context.Thresholds.RecordAge);
        if (obstacle is null)
        {
            var recorded = Judge(record!, Id, topology, context.Now, context.Thresholds);
            return _recording == Recording.PartlyOwn && check.NotApplicable(topology) is null
                ? Filled(await check.RunAsync(context, cancellation).ConfigureAwait(false), recorded)
                : recorded;
        }

        if (_recording == Recording.Optional)
        {
            return [Verdict.Skipped(null, obstacle)];
        }

        // That this login lacks privileges does not make the check inapplicable.
        if (check.NotApplicable(topology with { Postgres = topology.Postgres! with { MonitorUser = null } }) is { } why)
        {
            // A monitor's topology need not name the folders of the management host.
            var missing = _recording == Recording.OfHost ? null : MissingParts.FindingOf(Id, topology);
            return [missing ?? Verdict.Skipped(null, why)];
        }

        var unknown = failure is null ? Verdict.Unknown(null, obstacle, Remedy) : Verdict.Unknown(failure);
        var canTry = check.NotApplicable(topology) is null
            && (_recording is Recording.Privileged or Recording.PartlyOwn
                || (record is null && IsManagementHost(topology)));
        if (!canTry)
        {
            return [unknown];
        }

        var own = await check.RunAsync(context, cancellation).ConfigureAwait(false);
        return [.. own.Select(one => IsUnexamined(one) ? WithoutRecord(one, unknown) : one)];

        bool IsUnexamined(DrCheck one) => one.Status == CheckStatus.Error
            || (one is { Status: CheckStatus.Skipped, Node: not null } && _recording == Recording.PartlyOwn);
    }

    /// <summary>Why the record does not answer a check; null if it does.</summary>
    internal static string? WhyNot(ManagementRecord? record, string id, DateTimeOffset now, TimeSpan limit)
    {
        if (record is null)
        {
            return "only the management host can check this, and it has left no record on the PostgreSQL nodes";
        }

        var (subject, age) = ($"the record of the management host {record.Host}", now - record.At);
        if (age > limit)
        {
            return $"{subject} is {Ages.Text(age)} old, but is valid for only {Ages.Text(limit)} "
                + "(readiness.maxRecordAge)";
        }

        if (ClockSkew.IsInFuture(record.At, now))
        {
            return $"{subject} is dated {Ages.Text(-age)} in the future: the clock is wrong on that host "
                + "or on this one";
        }

        return record.Results.Any(result => result.Id == id) ? null : $"{subject} does not include this check";
    }

    /// <summary>The results of a check in a record. Each says where it comes from.</summary>
    internal static IReadOnlyList<DrCheck> Judge(
        ManagementRecord record, string id, DrTopology topology, DateTimeOffset now, CheckThresholds thresholds)
    {
        List<DrCheck> results = (id, record) switch
        {
            ("etcd.snapshot-age", { Snapshot: { } one }) =>
                [EtcdSnapshotAge.Evaluate(one, now, thresholds.SnapshotAge)],
            ("configuration.age", { Archive: { } one }) =>
                [ConfigurationAge.Evaluate(one, now, thresholds.ConfigurationAge)],
            _ => [.. record.Results.Where(result => result.Id == id).Select(result => result.ToCheck())],
        };
        var origin = $"checked by {record.Host} {Ages.Text(now > record.At ? now - record.At : TimeSpan.Zero)} ago";
        results = results.ConvertAll(result => result with
        {
            Finding = $"{result.Finding} ({origin})",
            Remediation = result.Remediation is { } remedy ? $"{remedy} {Where(record)}" : null,
        });
        return id == "schedule.readiness" && record.Settings != ManagementRecord.SettingsOf(topology)
            ? [.. results, OtherSettings(record)]
            : results;
    }

    private async Task<IReadOnlyList<DrCheck>> UnlessRefusedAsync(CheckContext context, CancellationToken cancellation)
    {
        var own = await check.RunAsync(context, cancellation).ConfigureAwait(false);
        if (own.All(result => result.Status != CheckStatus.Error)
            || !RefusesObserver(await context.StateAsync(StateParts.Etcd, cancellation).ConfigureAwait(false)))
        {
            return own;
        }

        var record = await context.RecordAsync(cancellation).ConfigureAwait(false);
        var obstacle = WhyNot(record, Id, context.Now, context.Thresholds.RecordAge);
        var rest = obstacle is null
            ? Judge(record!, Id, context.Deployment.Topology, context.Now, context.Thresholds)
            : own.Where(result => result.Status == CheckStatus.Error)
                .Select(result => WithoutRecord(result, Verdict.Unknown(null, obstacle, Remedy)));
        return [.. own.Where(result => result.Status is CheckStatus.Fail or CheckStatus.Warn), .. rest];
    }

    // A record must not hide a host that is silent now, nor a wrong password.
    private static bool RefusesObserver(DeploymentState state) =>
        state.Readings.Nodes.All(node => node.State == NodeState.Reachable)
        && state.Readings.Etcd is [_, ..] members
        && members.All(member => (member.Members.Unknown ?? member.Keys.Unknown)?.Id switch
        {
            "EtcdPermissionDenied" or "EtcdLoginMissing" => member.Endpoint.HasLeader is not false,
            "EtcdHandshakeFailed" => state.Topology.Etcd!.CertFile is null,
            _ => false,
        });

    // A node's own result is Skipped where it would need a file with passwords.
    private static List<DrCheck> Filled(IReadOnlyList<DrCheck> own, IReadOnlyList<DrCheck> recorded) =>
    [
        .. own.SelectMany(result => result.Status == CheckStatus.Skipped
            ? recorded.Where(other => other.Node == result.Node).DefaultIfEmpty(result)
            : [result]),
    ];

    private static DrCheck WithoutRecord(DrCheck own, DrCheck record) =>
        record with { Node = own.Node, Expected = own.Expected, Finding = $"{own.Finding}; {record.Finding}" };

    private static string Where(ManagementRecord record) =>
        $"Then run Publish-DrReadiness on the management host {record.Host}, or wait for its job.";

    private static DrCheck OtherSettings(ManagementRecord record) => Verdict.Warn(
        null,
        "the same readiness section",
        "a different one",
        $"the thresholds or accepted findings in this topology file differ from those on {record.Host}",
        $"Copy the readiness section from one file to the other. {Where(record)}");

    // Monitoring may run on the management host itself, where it reads the files.
    private static bool IsManagementHost(DrTopology topology) =>
        new[] { topology.Etcd?.SnapshotDirectory, topology.Configuration?.Directory }.Any(directory =>
            Directory.Exists(directory) && Directory.EnumerateFiles(directory, "*", new EnumerationOptions()).Any());
}
