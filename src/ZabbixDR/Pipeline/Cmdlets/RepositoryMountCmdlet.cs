using ZabbixDR.Engine.Backups.Mounting;
using ZabbixDR.Engine.Nodes;

namespace ZabbixDR.Pipeline.Cmdlets;

/// <summary>A cmdlet that works on the mount points of repositories, one node at a time.</summary>
public abstract class RepositoryMountCmdlet : ChangedNodesCmdlet
{
    /// <summary>Number of the repository, 1 to 256. Default: all repositories that nodes mount.</summary>
    [Parameter]
    [ValidateRange(1, 256)]
    public int? Repository { get; set; }

    /// <summary>Maximum time to mount or unmount one repository, such as 5m; up to 49d. Default: 3 minutes.</summary>
    [Parameter]
    [Duration(IsLimit = true)]
    public TimeSpan Timeout { get; set; } = MountRepository.DefaultTimeLimit;

    /// <summary>Works on one repository of one node.</summary>
    protected abstract Task WorkAsync(INode node, RepositorySettings repository, CancellationToken cancellation);

    /// <inheritdoc/>
    protected override async Task EndAsync(CancellationToken cancellation)
    {
        var named = ChosenNodes();
        var mountable = MountRepository.Mountable(Deployment, Repository);
        foreach (var (node, repository) in mountable.Where(place => named.Contains(place.Node)))
        {
            try
            {
                await WorkAsync(node, repository, cancellation);
            }
            catch (DrException failure) when (failure.Node is not null)
            {
                WriteFailure(failure);
            }
        }
    }
}
