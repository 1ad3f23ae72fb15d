using ZabbixDR.Engine.Backups.Mounting;
using ZabbixDR.Engine.Nodes;

namespace ZabbixDR.Commands.Backups;

/// <summary>Unmounts a pgBackRest repository from nodes and removes its line from /etc/fstab.</summary>
/// <remarks>
/// <para>Use it before you move or replace the storage of a repository. It reverses Mount-PgBackRestRepository. The
/// content of the repository stays, and so does the empty mount point. A second run changes nothing.</para>
/// <para>It refuses if pgBackRest is running on the node (LockHeld), if a file system other than the one in the
/// topology is mounted there (RepositoryMountDiffers), or if a recovery run holds the node (RunHoldsNode).</para>
/// <para>Until you mount the repository again, no backup can run. WAL for this repository waits on the node and can
/// fill its disk.</para>
/// </remarks>
/// <example>
/// <code>Dismount-PgBackRestRepository pg-siteB</code>
/// <para>Unmounts the repositories from one node.</para>
/// </example>
/// <seealso cref="MountPgBackRestRepositoryCommand"/>
/// <seealso cref="Checks.DebugDrDeploymentCommand"/>
[Cmdlet(VerbsData.Dismount, "PgBackRestRepository", SupportsShouldProcess = true, ConfirmImpact = ConfirmImpact.High)]
[OutputType(typeof(PgBackRestMount))]
public sealed class DismountPgBackRestRepositoryCommand : RepositoryMountCmdlet
{
    /// <summary>
    /// Unmounts it even if it is in use or its server is gone, and terminates the archive-get and archive-push calls
    /// that are waiting for it. The other repositories then get their WAL again. A standby that waits for NFS may
    /// restart.
    /// </summary>
    [Parameter]
    public SwitchParameter Force { get; set; }

    /// <inheritdoc/>
    protected override async Task WorkAsync(INode node, RepositorySettings repository, CancellationToken cancellation)
    {
        var work = await DismountRepository.PrepareAsync(Deployment, node, repository, Force, cancellation);
        if (work.IsRight)
        {
            WriteObject(work.Unchanged());
        }
        else if (AskToChange(work.Target, work.Action) is { } permit)
        {
            var result = await work.RunAsync(permit, Timeout, cancellation);
            SayArchiveIsOutdated();
            WriteObject(result);
        }
    }
}
