using System.Management.Automation;
using ZabbixDR.Commands.Recovery;

namespace ZabbixDR.TestCmdlets;

/// <summary>Tells on the verbose stream whether -ValuesOnly was bound.</summary>
[Cmdlet(VerbsCommon.Undo, "TestChange")]
public sealed class UndoTestChangeCommand : ZabbixUndoCmdlet
{
    protected override Task EndAsync(CancellationToken cancellation)
    {
        WriteVerbose($"{ValuesOnly}");
        return Task.CompletedTask;
    }
}
