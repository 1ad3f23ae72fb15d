using ZabbixDR.Engine.Backups;
using ZabbixDR.Engine.PgBackRest;

namespace ZabbixDR.Commands.Backups;

/// <summary>
/// Writes pgBackRest's configuration on the PostgreSQL nodes and repository hosts, from the topology.
/// </summary>
/// <remarks>
/// <para>Use it to set up pgBackRest, and after each change in the pgbackrest section of the topology. This section
/// defines repositories, retention, keys and passphrase, compression, timeouts and paths. The module supplies defaults
/// for options that it omits.</para>
/// <para>-WhatIf shows the lines that would change on each node, without secrets. Before a new file replaces the old
/// one, pgBackRest on that node must be able to read every repository with it. If the new passphrase or keys do not
/// open a repository, nothing is written (RepositoryNotOpened).</para>
/// <para>Options for which the topology has no key are preserved, such as the address and the keys of a repository on
/// Azure, GCS or SFTP. The type of such a repository is never changed (RepositoryTypeDiffers).</para>
/// <para>A warning names each setting that the node would lose, and a PGBACKREST_ variable that overrides the
/// file.</para>
/// <para>If the topology shortens a retention, or changes it between days and backups, the command lists the backups
/// that will be removed, and prompts. If nobody can answer, the longer retention stays, and a warning says so. The
/// command also prompts before it drops a repository, or points one that has backups to another path or bucket. If
/// nobody can answer that, it writes nothing (BackupLossUnconfirmed). -Confirm:$false accepts all of these.</para>
/// <para>If a repository's retention has keep, weekly, monthly or yearly, the file gets an unlimited retention, because
/// pgBackRest would delete kept backups. The repository records the retention instead, so that an outdated topology
/// expires nothing. If you remove these keys again, a warning lists the kept backups that pgBackRest will delete, and
/// the command needs -AcceptLoss.</para>
/// <para>A copy of the old file stays beside the new one. The new file belongs to the database user and has mode 0640.
/// A second run changes nothing.</para>
/// <para>Repository hosts come first, because the other nodes reach the repository through them. They connect with
/// pgBackRest's own SSH: exchange the keys for it yourself.</para>
/// </remarks>
/// <example>
/// <code>Install-PgBackRestConfiguration -WhatIf</code>
/// <para>Shows what would change on each node.</para>
/// </example>
/// <example>
/// <code>Get-DrNode pg-siteB | Install-PgBackRestConfiguration</code>
/// <para>Writes the file on this node only.</para>
/// </example>
/// <example>
/// <code>Install-PgBackRestConfiguration -Merge -Confirm:$false</code>
/// <para>Sets the options of the topology and keeps everything else in the files. Does not prompt, even for a
/// shorter retention.</para>
/// </example>
/// <seealso cref="Checks.TestPgBackRestConfigurationCommand"/>
/// <seealso cref="MountPgBackRestRepositoryCommand"/>
/// <seealso cref="InitializePgBackRestStanzaCommand"/>
[Cmdlet(
    VerbsLifecycle.Install, "PgBackRestConfiguration",
    SupportsShouldProcess = true, ConfirmImpact = ConfirmImpact.Medium)]
[OutputType(typeof(PgBackRestConfiguration))]
public sealed class InstallPgBackRestConfigurationCommand : ChangedNodesCmdlet
{
    private readonly HashSet<int> _withoutStanza = [];

    /// <summary>
    /// Also keeps the options that the topology could set but does not, comments, and the order of lines. Each option
    /// is set in the section that pgBackRest takes it from.
    /// </summary>
    [Parameter]
    public SwitchParameter Merge { get; set; }

    /// <summary>
    /// Writes the file even if a repository cannot be reached for the test (RepositoryUnproven). A repository that
    /// cannot be opened with its passphrase is still refused.
    /// </summary>
    [Parameter]
    public SwitchParameter Force { get; set; }

    /// <summary>
    /// Turns keeping off without a prompt, even if pgBackRest will then delete kept backups (KeptBackupsUnguarded).
    /// </summary>
    [Parameter]
    public SwitchParameter AcceptLoss { get; set; }

    /// <summary>
    /// Maximum time for one pgBackRest query, such as 30s; up to 49d. Default: 1 minute. An object store that does not
    /// answer is reported after 45 seconds, with the number of its repository.
    /// </summary>
    [Parameter]
    [Duration(IsLimit = true)]
    public TimeSpan Timeout { get; set; } = PgBackRestClient.DefaultTimeLimit;

    private string Command => $"Install-PgBackRestConfiguration{(Merge ? " -Merge" : "")}";

    /// <inheritdoc/>
    protected override async Task EndAsync(CancellationToken cancellation)
    {
        var files = await NewConfigurations.PrepareAsync(Deployment, ChosenNodes(), Merge, cancellation);
        files.Warnings.ToList().ForEach(WriteWarning);

        // A script may move an empty repository on purpose. A warning would end it if it stops at warnings.
        files.Notices.ToList().ForEach(notice => Say(notice));
        var goesOn = ConfirmLosses(files.Abandoned, "Writing pgBackRest's configuration", Command)
            && await SettleRetentionsAsync(files, trial: null, AcceptLoss, Command, cancellation);
        foreach (var (install, failure) in files.Files.TakeWhile(_ => goesOn))
        {
            try
            {
                goesOn = await InstallAsync(files, files.AsSettled(install ?? throw failure!), cancellation);
            }
            catch (DrException error) when (error.Node is not null)
            {
                WriteFailure(error);
            }
        }
    }

    // False if the user declines a shorter retention.
    private async Task<bool> InstallAsync(
        NewConfigurations files, InstallPgBackRestConfiguration install, CancellationToken cancellation)
    {
        var action = string.Join("\n  ", install.Difference.Prepend("Write pgBackRest's configuration")) + "\n";
        if (install.IsRight)
        {
            WriteObject(install.Unchanged());
        }
        else if (AskToChange($"{install.Node.Name}:{install.Path}", action) is { } permit)
        {
            var trial = await install.TryAsync(permit, Force, AcceptLoss, Timeout, cancellation);
            if (!await SettleRetentionsAsync(files, trial, AcceptLoss, Command, cancellation))
            {
                return false;
            }

            var result = await files.AsSettled(install).RunAsync(trial, cancellation);
            foreach (var number in result.Empty.Where(_withoutStanza.Add))
            {
                SayLast($"Repository {number} has no stanza, so archiving to it fails. If it is new, run "
                    + "Initialize-PgBackRestStanza. Otherwise correct its path in the topology, and install again.");
            }

            SayArchiveIsOutdated();
            WriteObject(result);
        }

        return true;
    }
}
