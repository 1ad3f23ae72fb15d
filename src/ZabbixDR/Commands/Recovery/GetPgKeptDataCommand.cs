using ZabbixDR.Engine.Recovery.PointInTime;

namespace ZabbixDR.Commands.Recovery;

/// <summary>Lists the PostgreSQL data directories that recoveries retained beside those in use.</summary>
/// <remarks>
/// <para>Restore-PgPointInTime renames the data directory that was in use to DATADIRECTORY.before-RUN, and Undo-DrRun
/// renames the restored one to DATADIRECTORY.undone-RUN. Nothing deletes them automatically, and each takes as much
/// disk space as the database did.</para>
/// <para>Restore-ZabbixHistory copies the history that a recovery has undone from such a directory. Use
/// Remove-PgKeptData to remove them. Needed says why a directory cannot be removed yet. This command needs the Operate
/// profile.</para>
/// </remarks>
/// <example>
/// <code>Get-PgKeptData</code>
/// <para>Lists all kept data directories with their size.</para>
/// </example>
/// <example>
/// <code>Get-PgKeptData | Where-Object KeptAt -lt (Get-Date).AddDays(-14) | Remove-PgKeptData</code>
/// <para>Removes those that are older than two weeks, and prompts before each one.</para>
/// </example>
/// <seealso cref="RemovePgKeptDataCommand"/>
/// <seealso cref="RestoreZabbixHistoryCommand"/>
/// <seealso cref="RestorePgPointInTimeCommand"/>
/// <seealso cref="Runs.UndoDrRunCommand"/>
[Cmdlet(VerbsCommon.Get, "PgKeptData")]
[OutputType(typeof(PgKeptData))]
public sealed class GetPgKeptDataCommand : ObservedNodesCmdlet
{
    /// <inheritdoc/>
    protected override async Task EndAsync(CancellationToken cancellation)
    {
        var (kept, failures) = await KeptPgData.ListAsync(Deployment, ChosenNodes(), cancellation);
        foreach (var failure in failures)
        {
            WriteFailure(failure);
        }

        WriteObject(kept, enumerateCollection: true);
    }
}
