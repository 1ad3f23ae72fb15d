using System.CommandLine;

namespace ZabbixDR.Lab;

/// <summary>The command that renews the manual's sample output and its picture.</summary>
internal static class CaptureCommand
{
    public static Command Create(Func<ParseResult, string> labName)
    {
        var part = new Option<string?>("--part") { Description = "Only this part of the manual." }
            .AcceptOnlyFromAmong([.. Scenes.Parts.Keys]);
        var command = new Command(
            "capture",
            "Runs the manual's main tasks on a fresh lab named test (or --name), and writes their output into README "
                + "and docs. Needs pwsh.")
        {
            part,
        };
        command.SetAction((parsed, cancellation) => RunAsync(labName(parsed), parsed.GetValue(part), cancellation));
        return command;
    }

    private static async Task RunAsync(string name, string? part, CancellationToken cancellation)
    {
        _ = Prerequisites.FindOnPath("pwsh") ?? throw new LabException("capture needs PowerShell: pwsh is not on PATH");
        var phases = Phases.OnConsole();
        await phases.RunAsync("module built and staged", () => Repository.StageModuleAsync(cancellation));
        await Lifecycle.DownAsync(name, cancellation);
        try
        {
            // As in the manual's example, site A has the majority of etcd.
            var lab = await Lifecycle.UpAsync(new LabPlan(name, Generation.Default, "A"), phases, cancellation);
            var scenes = new Scenes(lab, phases, cancellation);
            await scenes.PrepareAsync();
            foreach (var (_, play) in Scenes.Parts.Where(one => part is null || one.Key == part)) await play(scenes);
        }
        finally
        {
            await Lifecycle.DownAsync(name, CancellationToken.None);
        }
    }
}
