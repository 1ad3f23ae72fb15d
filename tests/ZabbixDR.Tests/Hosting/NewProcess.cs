using System.Diagnostics;
using System.Management.Automation;
using System.Management.Automation.Runspaces;
using Xunit.Runner.InProc.SystemConsole;

namespace ZabbixDR.Tests.Hosting;

/// <summary>
/// A PowerShell session in a process of its own: this assembly, started as a program. In the process of the tests, a
/// second copy of the module would run the assemblies of the first.
/// </summary>
internal static class NewProcess
{
    private const string Verb = "run-script";

    /// <summary>Runs a script with the given <c>$env:PSModulePath</c>, and returns the lines of its output.</summary>
    public static string[] Run(string modulePath, string script, params string[] arguments)
    {
        var program = typeof(NewProcess).Assembly.Location;
        var start = new ProcessStartInfo("dotnet", [program, Verb, script, .. arguments])
        {
            RedirectStandardOutput = true,
            Environment = { ["PSModulePath"] = modulePath },
        };
        using var process = Process.Start(start)!;
        var output = process.StandardOutput.ReadToEnd();
        process.WaitForExit();
        return process.ExitCode == 0
            ? output.Split(Environment.NewLine, StringSplitOptions.RemoveEmptyEntries)
            : throw new InvalidOperationException(output);
    }

    /// <summary>The other side of <see cref="Run"/>. Without its verb, the program runs the tests.</summary>
    public static async Task<int> Main(string[] arguments) =>
        arguments is [Verb, .. var rest] ? RunScript(rest) : await ConsoleRunner.Run(arguments);

    private static int RunScript(string[] arguments)
    {
        using var runspace = RunspaceFactory.CreateRunspace(InitialSessionState.CreateDefault2());
        runspace.Open();
        using var shell = PowerShell.Create(runspace).AddScript(arguments[0]);
        foreach (var argument in arguments[1..])
        {
            shell.AddArgument(argument);
        }

        var run = ScriptRun.Of(shell);
        foreach (var line in run.Output.Concat<object?>(run.Errors).Append(run.Terminated))
        {
            Console.WriteLine(line);
        }

        return run is { Terminated: null, Errors.Count: 0 } ? 0 : 1;
    }
}
