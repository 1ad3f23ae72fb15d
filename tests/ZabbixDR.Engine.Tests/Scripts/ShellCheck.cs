using System.Text.Json.Nodes;
using ZabbixDR.Engine.Tests.Nodes;

namespace ZabbixDR.Engine.Tests.Scripts;

/// <summary>Runs ShellCheck on scripts that are not files.</summary>
internal static class ShellCheck
{
    // A script in single quotes is meant for another shell (2016). A list that is filled in at run time looks like
    // one word (2043). An assembled program has functions that its jobs do not call (2317, later 2329).
    private const string Excluded = "--exclude=SC2016,SC2043,SC2317,SC2329";

    public static async Task<IReadOnlyList<Finding>> FindAsync(IReadOnlyList<InlineScript> scripts)
    {
        var folder = Directory.CreateTempSubdirectory("zabbixdr-shellcheck-");
        try
        {
            List<string> files = [.. scripts.Select((_, index) => Path.Combine(folder.FullName, $"{index}.sh"))];
            await Task.WhenAll(files.Zip(scripts, (file, script) => File.WriteAllTextAsync(file, script.Text)));
            var (exitCode, output, error) = await RealProgram.RunAsync(
                "shellcheck", ["--norc", "--shell=dash", "--format=json", Excluded, .. files]);
            Assert.True(exitCode is 0 or 1, error);
            return
            [
                .. from note in JsonNode.Parse(output)!.AsArray()
                   let script = scripts[files.IndexOf((string)note["file"]!)]
                   select new Finding(script.File, script.Line, (int)note["code"]!, (string)note["message"]!),
            ];
        }
        finally
        {
            folder.Delete(recursive: true);
        }
    }

    /// <summary>A note of ShellCheck, with the place where the script begins.</summary>
    public sealed record Finding(string File, int Line, int Code, string Message);
}
