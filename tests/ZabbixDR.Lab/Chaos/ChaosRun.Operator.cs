using System.Diagnostics;
using System.Text.Json.Nodes;

namespace ZabbixDR.Lab;

/// <summary>The operator after a second fault: runs each Next, does what Decision says, and nothing else.</summary>
internal sealed partial class ChaosRun
{
    private async Task OperateAsync(SecondFault fault, ConfirmedRows rows, ChaosWitness witness)
    {
        var (met, last) = (new HashSet<string>(), "");
        for (var idle = Stopwatch.StartNew(); _findings.Count == 0;)
        {
            var scenario = await shell.AskAsync("Get-DrScenario");
            var (next, loses) = ($"{scenario["Next"]}", $"{scenario["Loses"]}");
            var advice = $"{scenario["Title"]}: {next}";
            if (advice != last) say($"  {advice} [loses {loses}] {scenario["Decision"]} ({scenario["Cause"]})");
            last = advice;
            if (scenario["IsHealthy"]!.GetValue<bool>())
            {
                await VerifyEndAsync(rows, witness);
                return;
            }

            if (await DecideAsync(fault, scenario, witness))
            {
                met.Clear();
                idle.Restart();
            }
            else if (IsLooking(next))
            {
                if (idle.Elapsed > s_patience) Find($"the advice leads nowhere:\n{new Scenario(scenario).Details}");
                await Task.Delay(TimeSpan.FromSeconds(4), cancellation);
            }
            else if (met.Add(string.Concat($"{advice}{scenario["Evidence"]}{scenario["Cause"]}".Where(char.IsLetter))))
            {
                var hadPrimary = (await witness.PrimariesAsync()).Length > 0;
                await TypeAsync(next, witness);

                // Beside a primary, Loses says what its loss would cost. Only a resumed run takes its rows.
                var mayTake = !hadPrimary || (MayLose(fault) && FaultCell.Matches(next, "^Resume-DrRun"));
                if (mayTake && !loses.StartsWith("nothing", StringComparison.Ordinal)) _rows.MayBeLost = rows.Count;
                idle.Restart();
            }
            else
            {
                Find($"the advice circles:\n{new Scenario(scenario).Details}");
            }
        }
    }

    /// <returns>Whether it has changed anything, so that the scenario must be read again.</returns>
    private async Task<bool> DecideAsync(SecondFault fault, JsonNode scenario, ChaosWitness witness)
    {
        var decision = $"{scenario["Decision"]}";
        if (_fullDisk is not null && Says("Free disk space"))
        {
            await OnDiskAsync("enlarge_disk");
            _fullDisk = null;
            return true;
        }

        if (Says("etcdctl member promote"))
        {
            const string Promote = "etcdctl member promote $(etcdctl member list | sed -n 's/,.*true$//p')";
            var voter = lab.Plan.WithRole(LabPlan.EtcdRole).First(
                host => !_off.Contains(host.Name) && !FaultCell.Matches($"{scenario["Title"]}", host.Name));
            return (await lab.ExecAsync(voter.Name, "sh", "-c", Promote)).Succeeded;
        }

        // Where the advice has a way on without a host, the operator takes it.
        if (_off.Count == 0 || !Says("Power (on|them|it) |Start its etcd hosts")
            || Says("stays? off|keep (it|the rest) off"))
            return false;

        var isOnlyLoss = fault.Recovery is { Off: null, Replaced: [] };
        if (isOnlyLoss && await witness.ServingAsync(s_slack) is null) Find($"no service without {fault.Node}");
        foreach (var host in _off.Order(StringComparer.Ordinal))
        {
            var isLost = host == fault.Node || lab.Plan.Host(host).Site == fault.Node;
            var isNew = isLost && fault.Kind == SecondFaultKind.LostForGood;
            say($"  {host} is {(isNew ? "replaced" : "back")}");
            await (isNew ? lab.ReplaceAsync(host, cancellation) : lab.StartAsync(host, cancellation));
            if (Says("stop etcd on each") && lab.Plan.Host(host).Has(LabPlan.EtcdRole))
                await lab.ExecCheckedAsync(host, "systemctl", "stop", "etcd");
        }

        _off.Clear();
        return true;

        bool Says(string words) => FaultCell.Matches(decision, words);
    }

    private async Task VerifyEndAsync(ConfirmedRows rows, ChaosWitness witness)
    {
        if (await witness.MissingAsync() is { } part) Find($"'Everything runs' although {part}");
        var missing = await rows.MissingAsync();
        var unnamed = missing.Count(row => row <= _rows.Archived || row > _rows.MayBeLost);
        say($"  {rows.Count} rows are confirmed, {missing.Length} are lost");
        if (unnamed > 0) Find($"{unnamed} confirmed rows are gone, and no advice has named that");
    }
}
