using ZabbixDR.Engine;
using ZabbixDR.Engine.Backups.Keeping;
using ZabbixDR.Engine.Initialization;
using ZabbixDR.Engine.Nodes;

namespace ZabbixDR.Pipeline.Cmdlets;

// The part of an installation that changes the retention that the repositories have recorded.
public abstract partial class DeploymentCmdlet
{
    /// <summary>Asks for each change of a record, and makes it. False if the user declines a shorter one.</summary>
    /// <param name="nodes">The nodes whose repositories are meant.</param>
    /// <param name="isChosen">Whether the command makes a change.</param>
    /// <param name="force">True to turn keeping off without a prompt.</param>
    /// <param name="cancellation">Ends the wait.</param>
    private protected async Task<bool> RecordRetentionAsync(
        IEnumerable<INode> nodes, Predicate<RecordRetention> isChosen, bool force, CancellationToken cancellation)
    {
        foreach (var repository in RecordRetention.RepositoriesOf(Deployment, nodes))
        {
            try
            {
                if (await RecordRetention.PrepareAsync(Deployment, repository, cancellation) is not { } work
                    || !isChosen(work))
                {
                    continue;
                }

                // A script that has always run without -Confirm must not fail. Nor may it give up kept backups.
                var isForced = force && !repository.KeepsBackups;
                if (work.LosesKeptSets && !isForced && IsUnattended())
                {
                    WriteWarning("The repository keeps its retention, and nothing expires with this topology. If the "
                        + $"topology is not outdated, run this command again with -Confirm:$false. {work.Text}");
                    continue;
                }

                var permit = work.Shortens
                    ? AskToLose(work.Text, "Shorten it? Answer no if the topology is outdated.", work.Title, isForced)
                    : AskToChange(work.Text, "Record it?", work.Title);
                if (permit is not null)
                {
                    await work.RunAsync(permit, cancellation);
                }
                else if (work.Shortens && !Confirmation.IsWhatIf(MyInvocation, GetVariableValue))
                {
                    return false;
                }
            }
            catch (DrException failure) when (failure.Node is not null || failure.Kind == DrErrorKind.Busy)
            {
                // The installation itself does not depend on the record, and may run during a backup.
                WriteWarning($"The retention was not recorded, so run this command again later. {failure.Message}");
            }
        }

        return true;
    }

    /// <summary>Asks for a shorter retention before a nested installation, which would not prompt.</summary>
    private protected async Task ShortenRetentionBeforeAsync(InitializationStep step, CancellationToken cancellation)
    {
        var nodes = step.RecordsRetention ? Deployment.Nodes.All : [];
        if (!await RecordRetentionAsync(nodes, one => one.Shortens && one.Repository.KeepsBackups, false, cancellation))
        {
            throw step.InitializationStopped(new OperationCanceledException("the shorter retention was declined"));
        }
    }
}
