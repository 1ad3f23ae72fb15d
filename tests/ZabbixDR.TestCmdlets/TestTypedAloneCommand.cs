using System.Management.Automation;
using ZabbixDR.Pipeline.Output;

namespace ZabbixDR.TestCmdlets;

/// <summary>Warns whether only the host can receive its results. No redirection of results takes a warning.</summary>
[Cmdlet(VerbsDiagnostic.Test, "TypedAlone")]
public sealed class TestTypedAloneCommand : PSCmdlet
{
    protected override void EndProcessing() => WriteWarning($"{Terminal.IsTypedAlone(MyInvocation)}");
}
