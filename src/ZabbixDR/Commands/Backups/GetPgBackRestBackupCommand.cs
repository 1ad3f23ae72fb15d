using ZabbixDR.Engine.Backups;
using ZabbixDR.Engine.PgBackRest;
using ZabbixDR.Engine.PgBackRest.Info;
using ZabbixDR.Engine.Recovery.Targets;

namespace ZabbixDR.Commands.Backups;

/// <summary>Gets the backup sets in the repositories, newest first.</summary>
/// <remarks>
/// <para>It asks pgBackRest on the primary. If it finds no primary, it asks the first node with role postgres or
/// repository that answers. Source names the node.</para>
/// <para>For a set that is kept beyond the retention, KeepReason says why, and KeptUntil says until when.</para>
/// <para>A repository that cannot be read, or that does not contain the stanza, is an error and never an empty
/// list.</para>
/// </remarks>
/// <example>
/// <code>Get-PgBackRestBackup</code>
/// <para>Lists all backup sets.</para>
/// </example>
/// <example>
/// <code>Get-PgBackRestBackup -Latest -Type Full | Format-List</code>
/// <para>Shows all details of the newest full backup.</para>
/// </example>
/// <example>
/// <code>Get-PgBackRestBackup -Last 3 | Select-Object Label, Age</code>
/// <para>Shows how old the three newest sets are.</para>
/// </example>
/// <example>
/// <code>Get-PgBackRestBackup | Where-Object IsKept | Select-Object Label, KeptUntil, KeepReason</code>
/// <para>Lists the protected, weekly, monthly and yearly backups.</para>
/// </example>
/// <example>
/// <code>Get-PgBackRestBackup -EligibleFor '2026-03-14 02:40:00+00' -Latest</code>
/// <para>Gets the last set from which a recovery to this time can start. Test-PgRecoveryTarget shows whether the WAL
/// for it exists.</para>
/// </example>
/// <seealso cref="InvokePgBackRestBackupCommand"/>
/// <seealso cref="RemovePgBackRestBackupCommand"/>
/// <seealso cref="Recovery.GetPgRecoveryWindowCommand"/>
/// <seealso cref="Recovery.InvokePgRestoreDrillCommand"/>
[Cmdlet(VerbsCommon.Get, "PgBackRestBackup")]
[OutputType(typeof(PgBackRestBackup))]
public sealed class GetPgBackRestBackupCommand : NamedCmdlet
{
    private readonly HashSet<int?> _repositories = [];

    /// <summary>
    /// Labels of the backup sets. Wildcards are permitted. Only an exact label returns PageErrorFiles. Default: all
    /// sets.
    /// </summary>
    [Parameter(Position = 0, ValueFromPipeline = true)]
    [TargetName(TargetKind.BackupSet, LeavesOthers = true)]
    [ArgumentCompleter(typeof(SeenCompleter<PgBackRestBackup>))]
    [Alias("Name")]
    [Form(TextForm.BackupLabel, AllowsWildcards = true)]
    [SupportsWildcards, ValidateNotNullOrEmpty]
    public string[]? Label { get; set; }

    /// <summary>Return only sets of these types.</summary>
    [Parameter]
    public PgBackRestBackupType[]? Type { get; set; }

    /// <summary>
    /// Return only sets that were complete at this time, so that a recovery to it can start from them. Include the
    /// offset: 2026-03-14 02:40:00+00.
    /// </summary>
    [Parameter, Moment, ValidateNotNullOrEmpty]
    public string? EligibleFor { get; set; }

    /// <summary>Time zone of -EligibleFor if it has no offset, such as Europe/Berlin.</summary>
    [Parameter]
    [ArgumentCompleter(typeof(TimeZoneCompleter))]
    [ValidateNotNullOrEmpty]
    public string? TimeZone { get; set; }

    /// <summary>
    /// Return only the newest of the selected sets, by end time. Without -Label and -EligibleFor, a set outside the
    /// history in service does not count.
    /// </summary>
    [Parameter]
    public SwitchParameter Latest { get; set; }

    /// <summary>Return only this many of the selected sets: the newest, by end time. Default: all.</summary>
    [Parameter, ValidateRange(1, int.MaxValue)]
    public int? Last { get; set; }

    /// <summary>
    /// Name of the stanza. Wildcards are permitted; * selects all stanzas. Default: the stanza of the deployment.
    /// </summary>
    [Parameter, SupportsWildcards, ValidateNotNullOrEmpty]
    public string? Stanza { get; set; }

    /// <summary>Number of the repository, 1 to 256. Default: all repositories.</summary>
    [Parameter(ValueFromPipelineByPropertyName = true)]
    [ValidateRange(1, 256)]
    [PropertyOf(
        typeof(PgRecoveryWindow), typeof(PgBackRestStanza), typeof(PgBackRestMount), typeof(PgBackRestRepositoryCheck))]
    public int? Repository { get; set; }

    /// <summary>
    /// Maximum time for one pgBackRest query, such as 30s; up to 49d. Default: 1 minute. An object store that does not
    /// answer is reported after 45 seconds, with the number of its repository.
    /// </summary>
    [Parameter]
    [Duration(IsLimit = true)]
    public TimeSpan Timeout { get; set; } = PgBackRestClient.DefaultTimeLimit;

    /// <inheritdoc/>
    protected override string[]? Given => Label;

    /// <inheritdoc/>
    protected override Task ProcessAsync(CancellationToken cancellation)
    {
        _repositories.Add(Repository);
        return base.ProcessAsync(cancellation);
    }

    /// <inheritdoc/>
    protected override async Task EndAsync(CancellationToken cancellation)
    {
        Repository = _repositories.Count == 1 ? _repositories.Single() : null;
        DateTimeOffset? moment = EligibleFor is null ? null : TargetTime.Parse(EligibleFor, TimeZone);
        var content = await ReadAsync(cancellation);
        var chosen = Names.Choose(content.Backups, backup => [backup.Label], TellMissing(content))
            .Where(backup => _repositories.Contains(null) || _repositories.Contains(backup.Repository))
            .Where(backup => Type is null || Type.Contains(backup.Type))
            .Where(backup => moment is null || ReadBackups.IsEligible(backup, moment.Value))
            .Where(backup => !(Latest && backup.IsOutsideHistory && moment is null && Label is null))
            .OrderByDescending(backup => backup.StoppedAt);
        WriteObject(chosen.Take(Latest ? 1 : Last ?? int.MaxValue), enumerateCollection: true);
        content.Failures.ToList().ForEach(failure => WriteFailure(failure));
    }

    // If a repository could not be read, the set may be there.
    private Action<string> TellMissing(StanzaContent content) =>
        label => { if (content.Failures.Count == 0) WriteFailure(ReadBackups.BackupMissing(null, label)); };

    private async Task<StanzaContent> ReadAsync(CancellationToken cancellation)
    {
        if (Stanza is null || Stanza == Deployment.PgBackRest.Stanza)
        {
            return await ReadBackups.WithDetailsAsync(Deployment, Names.Literals, Repository, Timeout, cancellation);
        }

        var all = await ReadBackups.OfAllStanzasAsync(Deployment, Repository, Timeout, cancellation);
        var pattern = WildcardPattern.Get(Stanza, WildcardOptions.None);
        var chosen = all.Backups.Where(backup => pattern.IsMatch(backup.Stanza)).ToList();
        return chosen.Count > 0 || WildcardPattern.ContainsWildcardCharacters(Stanza) || all.Failures.Count > 0
            ? all with { Backups = chosen }
            : throw ReadBackups.StanzaMissing(Stanza, [.. all.Backups.Select(backup => backup.Stanza).Distinct()]);
    }
}
