using System.Text.Json.Nodes;
using System.Text.RegularExpressions;

namespace ZabbixDR.Lab;

/// <summary>Types commands into a new pwsh on the lab's network, as they are printed, and confirms them.</summary>
internal sealed partial class ChaosOperator(TwoSiteLab lab, string module)
{
    private readonly string _topology = Path.Combine(lab.OperatorFolder, "chaos.yaml");

    /// <summary>Writes the lab's topology with its nodes in this order.</summary>
    public async Task OrderNodesAsync(string[] order)
    {
        var text = await File.ReadAllTextAsync(lab.TopologyFile);
        var nodes = NodeEntry().Matches(text).ToDictionary(node => node.Groups[1].Value, node => node.Value);
        var next = new Queue<string>(order);
        await File.WriteAllTextAsync(_topology, NodeEntry().Replace(text, _ => nodes[next.Dequeue()]));
    }

    /// <summary>The one object that a command returns.</summary>
    public async Task<JsonNode> AskAsync(string command, CancellationToken cancellation)
    {
        const string Json = "ConvertTo-Json -Depth 2 -EnumsAsStrings -Compress -WarningAction Ignore";
        var outcome = (await TypeAsync($"{command} | {Json}", cancellation)).OrThrow(command);
        return JsonNode.Parse(outcome.Output.TrimEnd().Split('\n')[^1])!;
    }

    public Task<CommandOutcome> TypeAsync(string command, CancellationToken cancellation)
    {
        var script = $$"""
            $ErrorActionPreference = 'Stop'; $ErrorView = 'NormalView'; $ConfirmPreference = 'None'
            function ssh {
                /usr/bin/ssh -F none -i id_ed25519 -o UserKnownHostsFile=known_hosts -o BatchMode=yes @args
                exit $LASTEXITCODE
            }
            Import-Module '{{module}}'
            $null = Connect-DrDeployment '{{_topology}}'
            {{command}}
            """;
        return (lab.Network.Inside("pwsh", "-NoProfile", "-NonInteractive", "-Command", script) with
        {
            Limit = TimeSpan.FromMinutes(10),
            WorkingDirectory = lab.OperatorFolder,
            Variables = new Dictionary<string, string>
            {
                ["XDG_STATE_HOME"] = Path.Combine(lab.OperatorFolder, "chaos-state"),
                ["NO_COLOR"] = "1",
            },
        }).RunAsync(cancellation);
    }

    [GeneratedRegex(@"^  ([\w-]+):\n    site: .*\n(?:    .*\n)*", RegexOptions.Multiline)]
    private static partial Regex NodeEntry();
}
