using System.Management.Automation;
using ZabbixDR.Engine;
using ZabbixDR.Engine.Nodes;
using ZabbixDR.Pipeline.Cmdlets;

namespace ZabbixDR.TestCmdlets;

/// <summary>Changes the first node for each empty text, and refuses any other text with that text as remedy.</summary>
[Cmdlet(VerbsLifecycle.Invoke, "TestRefusal", SupportsShouldProcess = true)]
public sealed class InvokeTestRefusalCommand : DeploymentCmdlet
{
    [Parameter(ValueFromPipeline = true)]
    public string Remedy { get; set; } = "";

    protected override async Task ProcessAsync(CancellationToken cancellation)
    {
        var permit = AskToChange("the node", "Change")!;
        var node = await Deployment.Nodes.ChangingAsync(Deployment.Nodes.All[0], permit, cancellation);
        if (Remedy.Length > 0)
        {
            throw DrException.Refusal(DrErrorKind.Precondition, null, "Testing", "it is refused", Remedy);
        }

        await node.RunAsync(new ChangingCommand("true"), cancellation);
    }
}
