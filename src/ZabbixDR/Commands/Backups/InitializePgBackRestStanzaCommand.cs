using ZabbixDR.Engine.Backups;

namespace ZabbixDR.Commands.Backups;

/// <summary>Creates the pgBackRest stanza in every repository and verifies that WAL arrives there.</summary>
/// <remarks>
/// <para>Use it after Install-PgBackRestConfiguration. It works on the current primary. A stanza that already exists
/// stays as it is. A new repository also gets the timeline history files, without which nothing in it could be
/// recovered.</para>
/// <para>It refuses if a repository is not mounted (RepositoryNotMounted), if pg1-path is not the data directory of the
/// server (DataDirectoryDiffers), or if the stanza belongs to another database (StanzaOfOtherDatabase) or to another
/// version of PostgreSQL (StanzaOfOtherVersion). It creates no stanza without a passphrase (RepositoryNotEncrypted),
/// unless the topology has allowUnencrypted.</para>
/// <para>At the end it reads the stanza back from every repository. Then pgbackrest check switches a WAL segment and
/// waits until it arrives in each repository. A second run does only this. Use -SkipCheck if you turn archiving on
/// later.</para>
/// <para>Creating a stanza needs a lock that a WAL push also takes, on the server or on the repository host. The
/// command retries within -Timeout. If the lock stays busy, the error LockHeld says where it is.</para>
/// </remarks>
/// <example>
/// <code>Initialize-PgBackRestStanza</code>
/// <para>Creates the stanza and checks it.</para>
/// </example>
/// <example>
/// <code>Initialize-PgBackRestStanza -Upgrade</code>
/// <para>Run this after a major upgrade of PostgreSQL, so that the stanza continues with the new version.</para>
/// </example>
/// <seealso cref="InstallPgBackRestConfigurationCommand"/>
/// <seealso cref="EnablePgWalArchivingCommand"/>
/// <seealso cref="TestPgBackRestStanzaCommand"/>
[Cmdlet(VerbsData.Initialize, "PgBackRestStanza", SupportsShouldProcess = true, ConfirmImpact = ConfirmImpact.Medium)]
[OutputType(typeof(PgBackRestStanza))]
public sealed class InitializePgBackRestStanzaCommand : DeploymentCmdlet
{
    private static readonly TimeSpan DefaultArchiveTimeout = TimeSpan.FromMinutes(1);

    /// <summary>
    /// Lets the stanza continue with the server's database after pg_upgrade. The earlier backups stay until they
    /// expire.
    /// </summary>
    [Parameter]
    public SwitchParameter Upgrade { get; set; }

    /// <summary>
    /// With -Upgrade: upgrades even if the stanza's database has the same major version as the server and has backups.
    /// A second attempt at pg_upgrade needs it if the first one was backed up.
    /// </summary>
    [Parameter]
    public SwitchParameter Force { get; set; }

    /// <summary>Does not run pgbackrest check, so that no WAL segment is switched.</summary>
    [Parameter]
    public SwitchParameter SkipCheck { get; set; }

    /// <summary>
    /// Maximum time until the switched WAL segment arrives, such as 30s or 15m; up to 49d. Default: 1 minute.
    /// </summary>
    [Parameter]
    [Duration(IsLimit = true)]
    public TimeSpan ArchiveTimeout { get; set; } = DefaultArchiveTimeout;

    /// <summary>
    /// Maximum time to create the stanza, such as 10m; up to 49d. A limit below 1 minute also applies to each
    /// pgBackRest query. Default: 5 minutes.
    /// </summary>
    [Parameter]
    [Duration(IsLimit = true)]
    public TimeSpan Timeout { get; set; } = InitializeStanza.DefaultTimeLimit;

    /// <inheritdoc/>
    protected override async Task EndAsync(CancellationToken cancellation)
    {
        var stanza = await InitializeStanza.PrepareAsync(Deployment, Upgrade, Force, Timeout, cancellation);
        if (AskToChange($"{stanza.Leader.Name}, stanza {Deployment.PgBackRest.Stanza}", stanza.Action) is { } permit)
        {
            var made = await stanza.RunAsync(permit, SkipCheck ? null : ArchiveTimeout, cancellation);
            WriteObject(made, enumerateCollection: true);
        }
    }
}
