using System.CommandLine;

namespace ZabbixDR.Lab;

/// <summary>The command that renews the manual's sample output and its picture.</summary>
internal static class CaptureCommand
{
    public static Command Create(Func<ParseResult, string> labName)
    {
        var parts = new Option<string[]>("--part")
        {
            Description = "Only these parts of the manual.",
            DefaultValueFactory = _ => [.. Scenes.Parts.Keys],
        }.AcceptOnlyFromAmong([.. Scenes.Parts.Keys]);
        var module = new Option<string?>("--module") { Description = "The manifest of another build of the module." };
        var running = new Option<bool>("--running")
        {
            Description = "Try a part on the lab that is up, and reset it afterwards. Its output fits the manual only "
                + "with the generation single, or with the default one and --etcd3 A.",
        };
        var command = new Command(
            "capture",
            "Runs the manual's main tasks on a fresh lab named test (or --name), and writes their output into README "
                + "and docs. Needs pwsh.")
        {
            parts, module, running,
        };
        command.SetAction((parsed, cancellation) => RunAsync(
            labName(parsed), parsed.GetValue(parts)!, parsed.GetValue(module), parsed.GetValue(running), cancellation));
        return command;
    }

    private static async Task RunAsync(
        string name, string[] parts, string? module, bool isRunning, CancellationToken cancellation)
    {
        _ = Prerequisites.FindOnPath("pwsh") ?? throw new LabException("capture needs PowerShell: pwsh is not on PATH");
        var phases = Phases.OnConsole();
        if (module is null)
            await phases.RunAsync("module built and staged", () => Repository.StageModuleAsync(cancellation));
        module = Path.GetFullPath(module ?? Repository.StagedModule);
        var ordered = Scenes.Parts.Keys.Where(parts.Contains);
        foreach (var ofLayout in ordered.GroupBy(part => part == Scenes.SingleServerPart))
        {
            // As in the manual's example, site A has the majority of etcd.
            var plan = ofLayout.Key
                ? new LabPlan(name, Generation.SingleServer, "B")
                : new LabPlan(name, Generation.Default, "A");
            var running = isRunning ? TwoSiteLab.Open(name) : null;
            if (running is not null && running.Plan.Generation.IsSingle != ofLayout.Key)
                throw new LabException($"the part {ofLayout.First()} needs the generation {plan.Generation.Name}");
            if (running is null) await Lifecycle.DownAsync(name, cancellation);
            try
            {
                var lab = running ?? await Lifecycle.UpAsync(plan, phases, cancellation);
                var scenes = new Scenes(lab, module, phases, cancellation);
                await scenes.PrepareAsync();
                foreach (var part in ofLayout) await Scenes.Parts[part](scenes);
            }
            finally
            {
                await (running?.ResetAsync(CancellationToken.None)
                    ?? Lifecycle.DownAsync(name, CancellationToken.None));
            }
        }
    }
}
