using ZabbixDR.Engine.Backups.Mounting;
using ZabbixDR.Engine.Nodes;

namespace ZabbixDR.Commands.Backups;

/// <summary>Mounts the file system of a pgBackRest repository on nodes, now and at every boot.</summary>
/// <remarks>
/// <para>Use it for repositories of type nfs, and for directories whose device and fileSystem are in the topology. It
/// works on the nodes that access the repository directly: the repository host, or without one the nodes with role
/// postgres.</para>
/// <para>On each node it creates the mount point, adds one line to /etc/fstab, and mounts the file system with this
/// line. Every other byte of /etc/fstab stays the same, and the old file is kept as /etc/fstab.zabbixdr. If mounting
/// fails (MountFailed), /etc/fstab is left unchanged.</para>
/// <para>Then it verifies the mount. In the kernel's mount table, source and type must match the topology. The database
/// user must be able to write in the repository's directory (RepositoryNotWritable). That user is made the owner of an
/// empty directory. The owner of a directory with content is never changed: if the user cannot use it, the error
/// RepositoryOwnerDiffers names the uid on each node. A second run changes nothing.</para>
/// <para>It refuses if the program that mounts NFS is missing (PackageMissing) or if the mount point is not empty
/// (MountPointInUse).</para>
/// <para>Every backup checks the mount again, because with the option nofail a node also boots without the file
/// server.</para>
/// </remarks>
/// <example>
/// <code>Mount-PgBackRestRepository -WhatIf</code>
/// <para>Shows what would be done on each node.</para>
/// </example>
/// <example>
/// <code>Mount-PgBackRestRepository pg-siteB -Repository 1 -Confirm:$false</code>
/// <para>Mounts repository 1 on one node and does not prompt.</para>
/// </example>
/// <seealso cref="DismountPgBackRestRepositoryCommand"/>
/// <seealso cref="InstallPgBackRestConfigurationCommand"/>
/// <seealso cref="Checks.DebugDrDeploymentCommand"/>
[Cmdlet(VerbsData.Mount, "PgBackRestRepository", SupportsShouldProcess = true, ConfirmImpact = ConfirmImpact.Medium)]
[OutputType(typeof(PgBackRestMount))]
public sealed class MountPgBackRestRepositoryCommand : RepositoryMountCmdlet
{
    /// <inheritdoc/>
    protected override async Task WorkAsync(INode node, RepositorySettings repository, CancellationToken cancellation)
    {
        var work = await MountRepository.PrepareAsync(Deployment, node, repository, cancellation);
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
