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
                + "with the default generation and --etcd3 A.",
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
        var running = isRunning ? TwoSiteLab.Open(name) : null;
        if (running is null) await Lifecycle.DownAsync(name, cancellation);
        try
        {
            // As in the manual's example, site A has the majority of etcd.
            var lab = running
                ?? await Lifecycle.UpAsync(new LabPlan(name, Generation.Default, "A"), phases, cancellation);
            var scenes = new Scenes(lab, Path.GetFullPath(module ?? Repository.StagedModule), phases, cancellation);
            await scenes.PrepareAsync();
            foreach (var (part, play) in Scenes.Parts.Where(one => parts.Contains(one.Key)))
            {
                await play(scenes);

                // This part's full backup expires the oldest WAL. Each later search would warn that the archive begins
                // too late, so the other parts start from the saved state.
                if (part == "start" && parts.Length > 1)
                {
                    await lab.ResetAsync(cancellation);
                    await scenes.PrepareAsync();
                }
            }
        }
        finally
        {
            await (running?.ResetAsync(CancellationToken.None) ?? Lifecycle.DownAsync(name, CancellationToken.None));
        }
    }
}
