using System.Diagnostics;

namespace ZabbixDR.Engine.Tests;

/// <summary>
/// A folder of programs that stand before all others on the PATH, for scripts that are sent to nodes.
/// </summary>
internal sealed class StandInPrograms : IDisposable
{
    public string Folder { get; } = Directory.CreateTempSubdirectory("zabbixdr-programs").FullName;

    public string Path => $"{Folder}:/usr/sbin:/usr/bin:/sbin:/bin";

    public string Add(string name, string script)
    {
        var file = System.IO.Path.Combine(Folder, name);
        var text = script.StartsWith("#!", StringComparison.Ordinal) ? script : $"#!/bin/sh\n{script}\n";

        // If this process wrote the file, a child that another test is starting could still hold it open. Linux runs no
        // such file ("Text file busy").
        var start = new ProcessStartInfo("install", ["-m", "700", "/dev/stdin", file]) { RedirectStandardInput = true };
        using var install = Process.Start(start)!;
        install.StandardInput.Write(text);
        install.StandardInput.Close();
        install.WaitForExit();
        return file;
    }

    public (int Code, string Output, string Error) Run(IReadOnlyList<string> command)
    {
        var start = new ProcessStartInfo(command[0], command.Skip(1))
        {
            RedirectStandardOutput = true,
            RedirectStandardError = true,
        };
        start.Environment["PATH"] = Path;
        using var process = Process.Start(start)!;
        var error = process.StandardError.ReadToEndAsync();
        var output = process.StandardOutput.ReadToEnd();
        process.WaitForExit();
        return (process.ExitCode, output, error.GetAwaiter().GetResult());
    }

    public void Dispose() => Directory.Delete(Folder, recursive: true);
}
