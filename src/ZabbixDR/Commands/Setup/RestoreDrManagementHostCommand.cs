using System.Collections;
using ZabbixDR.Engine.Nodes;
using ZabbixDR.Engine.Setup;
using ZabbixDR.Sessions;

namespace ZabbixDR.Commands.Setup;

/// <summary>Brings the topology's folder back from a pgBackRest repository.</summary>
/// <remarks>
/// <para>Use it when the management host is lost, and its topology had configuration.inRepository. You need
/// configuration.key, the repository's location and login, and SSH to one host with pgBackRest. That host needs no
/// configuration, and the repository's passphrase is not needed.</para>
/// <para>It writes the topology file, the certificates and file: secrets that it names, all configuration archives and,
/// for a cluster, the newest etcd snapshot. What lay outside the topology's folder is in its subfolder moved, and the
/// file names it there. If the topology names configuration.key or the SSH key as a file in that folder, it writes -Key
/// and -IdentityFile there too. ToSupply lists what you must still add. Hosts lists what new hosts need. The command
/// that installs the packages of each node is shown, and is also in NewHosts.</para>
/// <para>It overwrites nothing, and changes nothing on the host or in the repository. Each file is verified with the
/// key before it is written. A changed archive or snapshot is an error, and the others are still restored.</para>
/// </remarks>
/// <example>
/// <code>Restore-DrManagementHost ./zabbixdr 10.1.0.11 /mnt/backup/pgbackrest -Key file:./key -User zabbixdr</code>
/// <para>Reads a repository that is mounted on 10.1.0.11.</para>
/// </example>
/// <example>
/// <code>
/// $bucket = @{ type = 's3'; 's3-endpoint' = 's3.example.org'; 's3-region' = 'eu-1'; 's3-bucket' = 'backups'
///     's3-key' = 'env:S3_KEY'; 's3-key-secret' = 'env:S3_SECRET' }
/// Restore-DrManagementHost ./zabbixdr 10.1.0.11 /zabbix -RepositoryOption $bucket -Key (Read-Host -AsSecureString)
/// </code>
/// <para>Reads a bucket, and asks for the key.</para>
/// </example>
/// <seealso cref="ConnectDrDeploymentCommand"/>
/// <seealso cref="Recovery.RestoreDrClusterCommand"/>
/// <seealso cref="Configuration.BackupDrConfigurationCommand"/>
[Cmdlet(VerbsData.Restore, "DrManagementHost", SupportsShouldProcess = true, ConfirmImpact = ConfirmImpact.Medium)]
[OutputType(typeof(DrManagementHost))]
public sealed class RestoreDrManagementHostCommand : AccessCmdlet
{
    private SessionAccess? _session;

    /// <summary>Folder for the topology file. It is created if it does not exist.</summary>
    [Parameter(Mandatory = true, Position = 0)]
    public string Directory { get; set; } = "";

    /// <summary>Address of a host with pgBackRest that reaches the storage itself, or local for this machine.</summary>
    [Parameter(Mandatory = true, Position = 1)]
    public string FromNode { get; set; } = "";

    /// <summary>Path of the repository on that host or in its bucket: pgBackRest's repo1-path.</summary>
    [Parameter(Mandatory = true, Position = 2)]
    public string RepositoryPath { get; set; } = "";

    /// <summary>configuration.key: file:PATH, env:NAME, vault:NAME, a SecureString, or the key as text.</summary>
    [Parameter(Mandatory = true)]
    public object Key { get; set; } = "";

    /// <summary>
    /// pgBackRest's further options of the storage, with or without repo1-, and allow-root, io-timeout or the TLS
    /// ciphers. Each value may have the forms of -Key.
    /// </summary>
    [Parameter]
    [ValidateNotNull]
    public Hashtable RepositoryOption { get; set; } = [];

    /// <summary>Stanza of the deployment. Default: the only one with copies.</summary>
    [Parameter]
    [ValidateNotNullOrEmpty]
    public string? Stanza { get; set; }

    /// <summary>Takes only what was stored by this time, for example before an attack. Default: all.</summary>
    [Parameter]
    [Moment]
    [ValidateNotNullOrEmpty]
    public string? TargetTime { get; set; }

    /// <summary>
    /// For a bucket with versioning: a time before its objects were deleted or overwritten. Needs pgBackRest 2.54.
    /// </summary>
    [Parameter]
    [Moment]
    [ValidateNotNullOrEmpty]
    public string? RepositoryTime { get; set; }

    /// <summary>Time zone of a time without an offset, such as Europe/Berlin.</summary>
    [Parameter]
    [ArgumentCompleter(typeof(Completers.TimeZoneCompleter))]
    [ValidateNotNullOrEmpty]
    public string? TimeZone { get; set; }

    /// <summary>Account that runs pgBackRest on the host, through sudo. Default: postgres.</summary>
    [Parameter]
    [ValidateNotNullOrEmpty]
    public string RunAs { get; set; } = "postgres";

    /// <summary>SSH port of the host, 1 to 65535. Default: as in ssh_config(5).</summary>
    [Parameter]
    [ValidateRange(1, 65535)]
    public int? SshPort { get; set; }

    /// <summary>Trusts the host if it is not in a known_hosts file yet, and records its key.</summary>
    [Parameter]
    public SwitchParameter AcceptNewHostKey { get; set; }

    /// <inheritdoc/>
    protected override async Task EndAsync(CancellationToken cancellation)
    {
        _session = Login.With(null, AcceptNewHostKey, MyInvocation.MyCommand.Name);
        var given = new GivenSecrets(_session, FileSystemPath);
        var key = given.Read(Key, "the key", cancellation);
        var options = given.OfRepository(RepositoryPath, RepositoryOption, Parse(RepositoryTime), cancellation);
        var request = new ManagementHostRequest(FileSystemPath(Directory), FromNode, Access, options, key)
        {
            SshPort = SshPort,
            RunAs = RunAs,
            Stanza = Stanza,
            Before = Parse(TargetTime),
        };
        await using var restore = new RestoreManagementHost(request, _session);
        var action = await restore.PrepareAsync(cancellation);
        if (restore.Warning is { } warning)
        {
            WriteWarning(warning);
        }

        if (Ask(() => ShouldProcess(request.Folder, action)))
        {
            using var progress = Progress("Fetching the copies from the repository");
            var (host, failures) = await restore.RunAsync(progress, cancellation);
            WriteFailuresLast(failures);
            RestoreManagementHost.PackageCommands(host).ForEach(text => Say(text));
            WriteObject(host);
        }
    }

    /// <inheritdoc/>
    protected override IEnumerable<string> Notices() => _session?.Notices.Take() ?? [];

    private DateTimeOffset? Parse(string? time) =>
        time is null ? null : Engine.Recovery.Targets.TargetTime.Parse(time, TimeZone);
}
