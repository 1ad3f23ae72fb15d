using ZabbixDR.Engine.Recovery.PointInTime;

namespace ZabbixDR.Commands.Recovery;

/// <summary>Removes PostgreSQL data directories that recoveries retained beside those in use.</summary>
/// <remarks>
/// It removes only what Get-PgKeptData lists. It refuses a directory that a process is using (KeptDataInUse), and one
/// that Undo-DrRun still needs, because its run has not ended and can still be undone (KeptDataNeeded). While a run
/// holds the deployment's lock, it removes nothing (RunHoldsNode). Data whose history and trends were neither carried
/// over nor given up needs -AcceptLoss (KeptDataHasHistory).
/// </remarks>
/// <example>
/// <code>Get-PgKeptData | Remove-PgKeptData</code>
/// <para>Removes all of them, and prompts before each one.</para>
/// </example>
/// <example>
/// <code>Get-PgKeptData pg-siteA | Where-Object Run -eq 20261122T031500Z-1f3a | Remove-PgKeptData</code>
/// <para>Removes what one run kept.</para>
/// </example>
/// <seealso cref="GetPgKeptDataCommand"/>
/// <seealso cref="Runs.UndoDrRunCommand"/>
[Cmdlet(VerbsCommon.Remove, "PgKeptData", SupportsShouldProcess = true, ConfirmImpact = ConfirmImpact.High)]
[OutputType(typeof(PgKeptData))]
public sealed class RemovePgKeptDataCommand : DeploymentCmdlet
{
    private IReadOnlyList<PgKeptData>? _kept;

    /// <summary>Directories from Get-PgKeptData, or each as NODE:PATH.</summary>
    [Parameter(Mandatory = true, Position = 0, ValueFromPipeline = true)]
    [ArgumentCompleter(typeof(SeenCompleter<PgKeptData>))]
    [ValidateNotNullOrEmpty]
    [Deserialized(typeof(PgKeptData))]
    public PgKeptData[] InputObject { get; set; } = [];

    /// <summary>Removes data even if it has the only copy of the history and trends since the target.</summary>
    [Parameter]
    public SwitchParameter AcceptLoss { get; set; }

    /// <inheritdoc/>
    protected override async Task ProcessAsync(CancellationToken cancellation)
    {
        // Read once for all piped directories. Each removal checks again if the directory is in use.
        _kept ??= (await KeptPgData.ListAsync(Deployment, Deployment.Nodes.All, cancellation)).Kept;
        foreach (var asked in InputObject)
        {
            try
            {
                await RemoveAsync(asked, _kept, cancellation);
            }
            catch (DrException failure)
            {
                WriteFailure(failure);
            }
        }
    }

    private async Task RemoveAsync(PgKeptData asked, IReadOnlyList<PgKeptData> kept, CancellationToken cancellation)
    {
        var data = kept.FirstOrDefault(one => one.Node == asked.Node && one.Path == asked.Path)
            ?? throw KeptPgData.KeptDataUnknown(asked.Node, asked.Path);
        KeptPgData.RequireRemovable(data, AcceptLoss);
        var size = data.Size is { } bytes ? $" ({ByteSize.ToText(bytes)})" : "";
        if (AskToChange($"{data.Node}:{data.Path}{size}", "Remove kept data directory") is { } permit)
        {
            await KeptPgData.RemoveAsync(Deployment, data, permit, cancellation);
            WriteObject(data);
        }
    }
}
