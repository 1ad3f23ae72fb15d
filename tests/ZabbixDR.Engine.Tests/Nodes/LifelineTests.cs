using ZabbixDR.Engine.Nodes.Processes;

namespace ZabbixDR.Engine.Tests.Nodes;

[Trait("Category", "Slow")]
public sealed class LifelineTests
{
    // Keeps the input open for three seconds.
    private const string WithInput = "sleep 3 | \"$@\"";

    [ProgramFact("bash", "bash")]
    public async Task An_idle_limit_of_the_shell_ends_no_command()
    {
        var vector = Lifeline.Attach(["sleep", "1.5"]).Skip(1);

        var run = await RealProgram.RunAsync("sh", ["-c", WithInput, "sh", "env", "TMOUT=1", "bash", .. vector]);

        Assert.Equal(0, run.ExitCode);
    }

    [ProgramFact("script", "bsdutils")]
    public async Task A_command_whose_terminal_is_ended_has_failed()
    {
        var vector = TerminalLifeline.Attach(["sleep", "15"]);

        var run = await RealProgram.RunAsync("sh", ["-c", WithInput, "sh", .. vector]);

        Assert.Equal("TERM", Signals.Behind(run.ExitCode));
    }

    [ProgramFact("script", "bsdutils")]
    public async Task A_command_on_a_terminal_keeps_its_exit_code_and_its_output()
    {
        foreach (var code in new[] { 0, 1, 56 })
        {
            var vector = TerminalLifeline.RunOnTerminal(["sh", "-c", $"echo out; echo error >&2; exit {code}"]);

            Assert.Equal((code, "out\n", "error\n"), await RealProgram.RunAsync(vector[0], [.. vector.Skip(1)]));
        }
    }
}
