using ZabbixDR.Engine.Backups;

namespace ZabbixDR.Commands.Backups;

/// <summary>Tests whether the backups and the WAL in the repositories can be restored.</summary>
/// <remarks>
/// <para>Use it regularly, because pgBackRest's own commands do not find all damage: <c>verify</c> exits with 0
/// regardless of what it finds, and accepts a stanza with missing WAL. <c>info</c> and <c>check</c> report nothing
/// either.</para>
/// <para>By default it reads only lists of files, which takes seconds. It checks what pgBackRest says about the stanza,
/// whether each set has its manifests, and whether all WAL exists that the sets need and that follows them, on every
/// timeline. Missing WAL is late if the primary still has it, uploading if it is being written, and otherwise lost. WAL
/// that has expired after a kept set, or by pgBackRest's <c>retention-archive</c>, does not count as missing.</para>
/// <para>With -Full, pgBackRest reads every file and compares it with its checksum. This takes as long as reading the
/// whole repository.</para>
/// <para>Each finding names the file, the sets that are lost, and the time range that can no longer be restored. The
/// command changes nothing and takes no lock.</para>
/// </remarks>
/// <example>
/// <code>Test-PgBackRestRepository</code>
/// <para>Checks the lists of files of all repositories.</para>
/// </example>
/// <example>
/// <code>
/// Test-PgBackRestRepository -Full | Where-Object Status -ne Pass |
///     Format-List File, Finding, Consequence, Remediation
/// </code>
/// <para>Reads every file. Shows what is damaged, what that means, and what to do.</para>
/// </example>
/// <example>
/// <code>Get-PgBackRestBackup -Latest | Test-PgBackRestRepository -Full</code>
/// <para>Shows whether the files of the newest set, and the WAL that it needs, are intact.</para>
/// </example>
/// <seealso cref="Recovery.GetPgRecoveryWindowCommand"/>
/// <seealso cref="Recovery.InvokePgRestoreDrillCommand"/>
/// <seealso cref="Checks.DebugDrDeploymentCommand"/>
[Cmdlet(VerbsDiagnostic.Test, "PgBackRestRepository")]
[OutputType(typeof(PgBackRestRepositoryCheck))]
public sealed class TestPgBackRestRepositoryCommand : DeploymentCmdlet
{
    private readonly List<(int? Repository, string? Set)> _given = [];

    /// <summary>
    /// Labels of backup sets, or the sets themselves. The results then say whether these can be restored, and omit
    /// other faults. -Full still reads their whole repository. Default: everything.
    /// </summary>
    [Parameter(Position = 0, ValueFromPipeline = true)]
    [TargetName(TargetKind.BackupSet, LeavesOthers = true)]
    [ArgumentCompleter(typeof(SeenCompleter<PgBackRestBackup>))]
    [Form(TextForm.BackupLabel)]
    [ValidateNotNullOrEmpty]
    public string[]? BackupSet { get; set; }

    /// <summary>Reads every file and compares it with its checksum.</summary>
    [Parameter]
    public SwitchParameter Full { get; set; }

    /// <summary>Number of the repository, 1 to 256. Default: all repositories.</summary>
    [Parameter(ValueFromPipelineByPropertyName = true)]
    [PropertyOf(
        typeof(PgRecoveryWindow), typeof(PgBackRestStanza), typeof(PgBackRestMount), typeof(PgBackRestRepositoryCheck))]
    [ValidateRange(1, 256)]
    public int? Repository { get; set; }

    /// <summary>
    /// Maximum time that finished WAL may wait on the primary, such as 10m. Default: 5 minutes, which suits an
    /// archive_timeout of 1 minute.
    /// </summary>
    [Parameter]
    [Duration]
    public TimeSpan MaxArchiveDelay { get; set; } = RepositoryCheck.DefaultArchiveDelay;

    /// <summary>
    /// Maximum time to read one repository, such as 1d; up to 49d. A longer read is stopped, and the content of this
    /// repository stays unknown. Default: 12 hours.
    /// </summary>
    [Parameter]
    [Duration(IsLimit = true)]
    public TimeSpan Timeout { get; set; } = RepositoryCheck.DefaultTimeLimit;

    /// <inheritdoc/>
    protected override Task ProcessAsync(CancellationToken cancellation)
    {
        _given.AddRange(BackupSet?.Select(set => (Repository, (string?)set)) ?? [(Repository, null)]);
        return Task.CompletedTask;
    }

    /// <inheritdoc/>
    protected override async Task EndAsync(CancellationToken cancellation)
    {
        using var progress = Progress("Testing the repositories");
        foreach (var sets in _given.Distinct().GroupBy(one => one.Repository, one => one.Set))
        {
            var request = new RepositoryRequest(sets.Key, Full, MaxArchiveDelay, Timeout)
            {
                Sets = sets.Contains(null) ? null : [.. sets.OfType<string>()],
            };
            var checks = await RepositoryCheck.RunAsync(Deployment, request, progress, cancellation);
            WriteObject(checks, enumerateCollection: true);
        }
    }
}
