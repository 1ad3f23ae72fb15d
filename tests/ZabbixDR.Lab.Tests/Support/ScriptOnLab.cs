namespace ZabbixDR.Lab.Tests;

/// <summary>Runs a script in a process of its own on the network of any lab, connected to it.</summary>
internal static class ScriptOnLab
{
    private static readonly TimeSpan s_limit = TimeSpan.FromMinutes(10);

    /// <summary>Runs the script.</summary>
    /// <param name="lab">The lab.</param>
    /// <param name="folder">The folder for files and for the journals of runs.</param>
    /// <param name="script">The script. Its last value is a hash table of texts.</param>
    /// <returns>The texts of each key.</returns>
    public static async Task<ILookup<string, string>> RunAsync(TwoSiteLab lab, string folder, string script)
    {
        var (file, answer) = (Path.Combine(folder, "script.ps1"), Path.Combine(folder, "answer"));
        await File.WriteAllTextAsync(file, $$"""
            $ErrorActionPreference = 'Stop'
            $ConfirmPreference = 'None'
            Connect-DrDeployment '{{lab.TopologyFile}}' -WarningAction Ignore | Out-Null
            $answer = & {
            {{script}}
            }
            $lines = foreach ($key in $answer.Keys) { foreach ($value in $answer[$key]) { "$key $value" } }
            [IO.File]::WriteAllLines('{{answer}}', [string[]]@($lines))
            """);
        var session = lab.Network.Inside([.. ThisProgram.Argv, "session", "--name", lab.Plan.Name, "--script", file])
            with
        {
            Limit = s_limit,
            Variables = new Dictionary<string, string> { ["XDG_STATE_HOME"] = folder },
        };
        var outcome = await session.RunAsync();
        Assert.True(File.Exists(answer), outcome.Output + outcome.Error);
        var said = (await File.ReadAllLinesAsync(answer))
            .Select(line => line.Split(' ', 2)).ToLookup(line => line[0], line => line[1]);
        File.Delete(answer);
        return said;
    }
}
