using ZabbixDR.Engine.Checks.Diagnosis;

namespace ZabbixDR.Commands.Checks;

/// <summary>Finds the cause when backups, a repository or WAL archiving do not work.</summary>
/// <remarks>
/// <para>Start here when a backup or WAL archiving fails. The command checks in order from cause to symptom:</para>
/// <list type="bullet">
/// <item>the storage of the repositories on each node: file server, mount, owner, permissions, free space</item>
/// <item>the object store: name, network, certificate, clock, keys, bucket, region, URI style</item>
/// <item>pgBackRest's configuration and stanza, compared with the running server</item>
/// <item>the archiver</item>
/// </list>
/// <para>Each finding says what is wrong, what was checked, and what to do. CausedBy names the finding that causes this
/// one: fix that one first. A subject without a fault is Pass. A subject that could not be checked is Error and is
/// always listed.</para>
/// <para>The command changes nothing. Some checks need the privileges of the Operate profile.</para>
/// </remarks>
/// <example>
/// <code>Debug-DrDeployment</code>
/// <para>Checks everything.</para>
/// </example>
/// <example>
/// <code>Debug-DrDeployment Archiving | Format-List</code>
/// <para>Shows why WAL is not archived, with the evidence.</para>
/// </example>
/// <example>
/// <code>Debug-DrDeployment | Where-Object { $_.Status -eq 'Fail' -and -not $_.CausedBy }</code>
/// <para>Shows only the root causes.</para>
/// </example>
/// <seealso cref="Backups.GetPgArchiverStatusCommand"/>
/// <seealso cref="Backups.TestPgBackRestStanzaCommand"/>
/// <seealso cref="TestPgBackRestConfigurationCommand"/>
/// <seealso cref="TestDrReadinessCommand"/>
[Cmdlet(VerbsDiagnostic.Debug, "DrDeployment")]
[OutputType(typeof(DrCheck))]
public sealed class DebugDrDeploymentCommand : DeploymentCmdlet
{
    /// <summary>
    /// Subjects to show. Subjects that can cause their faults are checked too, but not shown. Default: all subjects.
    /// </summary>
    [Parameter(Position = 0)]
    [ValidateNotNullOrEmpty]
    public DrSubject[] Subject { get; set; } = Enum.GetValues<DrSubject>();

    /// <summary>
    /// Maximum time for one subject on all nodes, such as 5m; up to 49d. A check that times out is reported as Error.
    /// Default: 3 minutes.
    /// </summary>
    [Parameter]
    [Duration(IsLimit = true)]
    public TimeSpan Timeout { get; set; } = DiagnosisRun.DefaultTimeLimit;

    /// <inheritdoc/>
    protected override async Task EndAsync(CancellationToken cancellation)
    {
        using var progress = Progress("Looking for faults");
        await foreach (var finding in DiagnosisRun.RunAsync(Deployment, Subject, Timeout, progress, cancellation))
        {
            WriteObject(finding);
        }
    }
}
