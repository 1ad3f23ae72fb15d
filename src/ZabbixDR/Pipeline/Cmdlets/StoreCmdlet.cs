using ZabbixDR.Engine.Nodes;
using ZabbixDR.Engine.Store;

namespace ZabbixDR.Pipeline.Cmdlets;

/// <summary>A cmdlet that removes etcd snapshots or configuration archives, on request or after a backup.</summary>
public abstract class StoreCmdlet : DeploymentCmdlet
{
    private protected async Task ExpireAsync<T>(
        BackupStore<T> store, ChangePermit permit, CancellationToken cancellation)
        where T : IStoredBackup
    {
        var text = await store.DescribeShorteningAsync(cancellation);
        if (text is not null && IsUnattended())
        {
            WriteWarning("The longer keepDays stays, because nobody can confirm a shorter one. If the topology is "
                + $"outdated, correct it. Otherwise run {MyInvocation.MyCommand.Name} -Confirm:$false. {text}");
        }

        var shortens = text is not null && !IsUnattended()
            && AskToLose(text, $"Shorten it? {IfOutdated}", "Changing keepDays", force: false) is not null;
        var (removed, failures) = await store.ExpireAsync(permit, shortens, cancellation);
        foreach (var file in removed)
        {
            WriteVerbose($"Removed {StoredBackups.LocationOf(file)}, which is older than keepDays of the topology.");
        }

        WriteFailuresLast(failures);
    }

    /// <summary>Applies the rules to some files, or to all if these are null. Asks before each removal.</summary>
    private protected async Task AskAndRemoveAsync<T>(
        BackupStore<T> store, IEnumerable<T>? files, TimeSpan? olderThan, int? keepLast, CancellationToken cancellation)
        where T : IStoredBackup
    {
        if (files is null && olderThan is null && keepLast is null)
        {
            throw RetentionUnset(store.Noun);
        }

        var chosen = await store.ChooseAsync(files, DateTimeOffset.UtcNow - olderThan, keepLast, cancellation);
        foreach (var failure in chosen.Failures)
        {
            WriteFailure(failure);
        }

        foreach (var spared in chosen.Spared)
        {
            WriteWarning($"{StoredBackups.LocationOf(spared)} stays: {store.WhySpared}.");
        }

        foreach (var file in chosen.Removable)
        {
            if (AskToChange(StoredBackups.LocationOf(file), $"Remove {store.Noun}") is not { } permit)
            {
                continue;
            }

            if (await store.TryRemoveAsync(file, permit, cancellation) is { } failure)
            {
                WriteFailure(failure);
            }
            else
            {
                WriteObject(file);
            }
        }
    }

    /// <error>Neither a retention rule nor a file to remove was given.</error>
    private static DrException RetentionUnset(string noun) => DrException.Of(
        DrErrorKind.InvalidInput,
        null,
        $"Removing {noun}s",
        $"no rule and no {noun} was given",
        $"Give -OlderThan, -KeepLast or both, or pipe the {noun}s to remove.");
}
