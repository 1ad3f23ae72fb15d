using ZabbixDR.Engine.Backups;
using ZabbixDR.Engine.PgBackRest;

namespace ZabbixDR.Commands.Backups;

/// <summary>Tests whether every repository contains the stanza of this database and its latest WAL.</summary>
/// <remarks>
/// <para>Use it before a backup, or after one that failed. On the current primary it checks everything that
/// <c>pgbackrest check</c> needs, and changes nothing: the repository is mounted, pg1-path and pg1-port point to the
/// running server, every repository has the stanza of this database and version, archiving is on and is not failing,
/// and every repository has the last segment that PostgreSQL reports as archived.</para>
/// <para>For a repository that passes, it returns the stanza. For any other, it reports an error with the reason, such
/// as StanzaNotMade, ArchivingStopped or WalElsewhere.</para>
/// <para><c>pgbackrest check</c> itself switches a WAL segment and needs the privileges of the Operate profile.
/// Initialize-PgBackRestStanza runs it at its end, and does only that if the stanza exists.</para>
/// </remarks>
/// <example>
/// <code>Test-PgBackRestStanza</code>
/// <para>Returns the stanza in each repository, or says what is wrong.</para>
/// </example>
/// <example>
/// <code>Test-PgBackRestStanza -ErrorAction Stop | Out-Null; Invoke-PgBackRestBackup -Type Incr</code>
/// <para>Takes a backup only if every repository passes.</para>
/// </example>
/// <seealso cref="InitializePgBackRestStanzaCommand"/>
/// <seealso cref="Checks.DebugDrDeploymentCommand"/>
[Cmdlet(VerbsDiagnostic.Test, "PgBackRestStanza")]
[OutputType(typeof(PgBackRestStanza))]
public sealed class TestPgBackRestStanzaCommand : DeploymentCmdlet
{
    /// <summary>Maximum time for one pgBackRest query, such as 30s; up to 49d. Default: 1 minute.</summary>
    [Parameter]
    [Duration(IsLimit = true)]
    public TimeSpan Timeout { get; set; } = PgBackRestClient.DefaultTimeLimit;

    /// <inheritdoc/>
    protected override async Task EndAsync(CancellationToken cancellation)
    {
        var (stanzas, failures) = await StanzaCheck.RunAsync(Deployment, Timeout, cancellation);
        WriteObject(stanzas, enumerateCollection: true);
        foreach (var failure in failures)
        {
            WriteFailure(failure);
        }
    }
}
