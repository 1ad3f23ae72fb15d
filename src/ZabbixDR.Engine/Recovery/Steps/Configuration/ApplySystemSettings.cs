using ZabbixDR.Engine.Configuration.Compare;
using ZabbixDR.Engine.Nodes.Processes;
using ZabbixDR.Engine.Runs.Journals;

namespace ZabbixDR.Engine.Recovery.Steps.Configuration;

/// <summary>
/// Puts restored settings of the system into effect. One that fails does not stop the run: a container cannot set most
/// kernel settings, and the services may work without them.
/// </summary>
internal sealed record ApplySystemSettings : NodeStep
{
    private const string Keep = "keep";
    private static readonly string s_script = NodeScript.Read("apply-settings.sh");

    // The rollback begins after 60 s, and systemd gives a unit 90 s to stop. A host that stays silent longer is lost.
    private static readonly Poll s_untilRolledBack = Poll.UpTo(TimeSpan.FromSeconds(1)).For(TimeSpan.FromMinutes(3));
    private string? _failure;

    public required string Run { get; init; }

    public required IReadOnlyList<SystemSetting> Settings { get; init; }

    /// <summary>
    /// Whether settings that the host has already are left out. On a host in use, the replaced files may have added
    /// others, which only applying takes away.
    /// </summary>
    public bool IsNewHost { get; init; }

    private string Mark => $"{RunJournals.NodeFolder}/{Run}.applied";

    private string Names => string.Join(", ", Settings.Select(setting => setting.Name).Distinct());

    /// <summary>Plans the step; null if there is no setting.</summary>
    public static ApplySystemSettings? Plan(INode node, IReadOnlyList<SystemSetting> settings, string run) =>
        settings.Count == 0 ? null : new ApplySystemSettings
        {
            Id = $"apply-{node.Name}",
            Node = node.Name,
            What = $"Apply the restored {string.Join(", ", settings.Select(setting => setting.Name).Distinct())}",
            Why = "Services may need them before the next boot. The host rolls a firewall or network setting back "
                + "after 60 s, unless this machine can log in again.",
            Commands = [.. settings.Select(setting => setting.Command)],
            Idempotent = true,
            Proof = "The marker file exists. It is written once all of them are in effect.",
            Undo = "Put the old files back, and reboot.",
            TimeLimit = TimeSpan.FromMinutes(10),
            Run = run,
            Settings = settings,
        };

    public static ApplySystemSettings? OnNewHost(INode node, IReadOnlyList<SystemSetting> settings, string run) =>
        Plan(node, settings, run) is { } step ? step with { IsNewHost = true } : null;

    public override async Task<StepState> LookAsync(CancellationToken cancellation)
    {
        if (_failure is not null)
        {
            return StepState.Incomplete(_failure);
        }

        return await NodeFiles.StatAsync(Seen, Mark, cancellation, user: null).ConfigureAwait(false) is null
            ? StepState.NotDone($"not applied yet: {Names}")
            : StepState.Done($"in effect: {Names}");
    }

    public override async Task DoAsync(IProgress<OperationMessage>? messages, CancellationToken cancellation)
    {
        var failures = new List<string>();
        foreach (var setting in Settings)
        {
            if (IsNewHost && await IsInEffectAsync(setting, cancellation).ConfigureAwait(false))
            {
                continue;
            }

            var applying = setting.CanLockOut
                ? ApplyWithRollbackAsync(setting, cancellation)
                : RunScriptAsync($"{setting.Kind}", setting.Items, cancellation);
            if (await applying.ConfigureAwait(false) is { } failure)
            {
                failures.Add($"{setting.Name} not in effect ({failure})");
            }
        }

        _failure = failures.Count == 0 ? null : string.Join("; ", failures);
        if (_failure is null)
        {
            await Changed.RunAsync(AsOwner.Script("set -e; mark \"$1\"", Mark), cancellation).ConfigureAwait(false);
        }
    }

    // modprobe, systemd-tmpfiles and locale-gen leave out by themselves what is there. Rules cannot be compared.
    private async Task<bool> IsInEffectAsync(SystemSetting setting, CancellationToken cancellation)
    {
        string[] arguments = ["-c", s_script, "zabbixdr", "in-effect", $"{setting.Kind}", .. setting.Items];
        var compare = new ObservingCommand("sh", arguments)
        {
            User = "root",
            AcceptedExitCodes = [0, 1],
            Title = $"the comparison of the {setting.Name}",
        };
        return setting.Kind is SystemSettingKind.KernelSettings or SystemSettingKind.Certificates
            && (await Seen.RunAsync(compare, cancellation).ConfigureAwait(false)).ExitCode == 0;
    }

    // A firewall usually spares the open connection, and refuses only the next one. So only a new one proves access.
    private async Task<string?> ApplyWithRollbackAsync(SystemSetting setting, CancellationToken cancellation)
    {
        // A host that is silent before the change has no rollback to wait for.
        await Seen.RunAsync(new ObservingCommand("true"), cancellation).ConfigureAwait(false);
        string? failure;
        try
        {
            failure = await RunScriptAsync($"{setting.Kind}", setting.Items, cancellation).ConfigureAwait(false);
        }
        catch (DrException cut) when (IsCutOff(cut))
        {
            failure = cut.Finding;
        }

        var login = new ObservingCommand("true") { Use = ChannelUse.NewConnection };
        var (_, refusal) = await s_untilRolledBack.UntilAsync(
            () => DrException.TryAsync(() => Seen.RunAsync(login, cancellation)),
            attempt => !IsCutOff(attempt.Failure),
            cancellation).ConfigureAwait(false);
        if (IsCutOff(refusal))
        {
            throw refusal!;
        }

        if (await RunScriptAsync(Keep, [], cancellation).ConfigureAwait(false) is not null)
        {
            return "rolled back, because this machine could no longer log in. Correct the restored files before "
                + "the next boot";
        }

        // Only now: a reboot would end the rollback's timer, and start the firewall.
        if (failure is null && setting.Kind == SystemSettingKind.Firewall)
        {
            var enable = AsRoot("systemctl", "--quiet", "enable", setting.Items[0]);
            await Changed.RunAsync(enable, cancellation).ConfigureAwait(false);
        }

        return failure;
    }

    // A refused key shows that the network lets this machine through. Restored host keys cause that.
    private static bool IsCutOff(DrException? failure) =>
        failure?.Kind is DrErrorKind.Unreachable or DrErrorKind.Timeout;

    // Returns what failed; null if nothing did.
    private async Task<string?> RunScriptAsync(string kind, IReadOnlyList<string> items, CancellationToken cancellation)
    {
        var command = AsRoot("sh", ["-c", s_script, "zabbixdr", kind, .. items]) with
        {
            AcceptedExitCodes = [0, 1],
            TimeLimit = TimeSpan.FromMinutes(3),
            Title = What,
        };
        var result = await Changed.RunAsync(command, cancellation).ConfigureAwait(false);
        return result.ExitCode == 0 ? null : SafeText.Of(string.Join(", ", SecretText.Of(result.Lines)));
    }
}
