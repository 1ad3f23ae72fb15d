using ZabbixDR.Engine.Runs.Journals;

namespace ZabbixDR.Commands.Runs;

/// <summary>Lists the recovery runs of the deployment and the state of each.</summary>
/// <remarks>
/// It combines the journals of the management host's user with those on the nodes. A run that was started on another
/// management host is listed too, if a node with its journal answers. Steps contains each step with its result.
/// </remarks>
/// <example>
/// <code>Get-DrRun</code>
/// <para>Lists all runs, newest first.</para>
/// </example>
/// <example>
/// <code>(Get-DrRun 20261122T031500Z-1f3a).Steps</code>
/// <para>Shows the steps of one run.</para>
/// </example>
/// <seealso cref="ResumeDrRunCommand"/>
/// <seealso cref="UndoDrRunCommand"/>
/// <seealso cref="GetDrLockCommand"/>
/// <seealso href="about_ZabbixDR_Recovery"/>
[Cmdlet(VerbsCommon.Get, "DrRun")]
[OutputType(typeof(DrRun))]
public sealed class GetDrRunCommand : NamedCmdlet
{
    /// <summary>Ids of the runs. Wildcards are permitted. Default: all runs.</summary>
    [Parameter(Position = 0, ValueFromPipeline = true)]
    [TargetName(TargetKind.Run)]
    [ArgumentCompleter(typeof(RunCompleter))]
    [Alias("Name")]
    [SupportsWildcards]
    [ValidateNotNullOrEmpty]
    public string[]? Id { get; set; }

    /// <inheritdoc/>
    protected override string[]? Given => Id;

    /// <inheritdoc/>
    protected override async Task EndAsync(CancellationToken cancellation)
    {
        await foreach (var (run, failure) in KnownRuns.ListAsync(
            Deployment, (ids, tellUnknown) => Names.Choose(ids, id => [id], tellUnknown), cancellation))
        {
            if (failure is null)
            {
                WriteObject(run);
            }
            else
            {
                WriteFailure(failure);
            }
        }
    }
}
