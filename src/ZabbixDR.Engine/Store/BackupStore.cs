namespace ZabbixDR.Engine.Store;

/// <summary>
/// Keeps the backup files of one kind: in a directory on this machine, and as copies on nodes and in the repositories.
/// A place that fails affects no other. Each kind has its own file format and error ids. An instance serves one
/// command.
/// </summary>
/// <param name="nodes">The nodes of the deployment.</param>
/// <param name="copies">The names of the nodes that keep copies.</param>
/// <param name="nodeDirectory">The directory of the copies.</param>
/// <param name="keepDays">The age at which files expire; null if they never do.</param>
public abstract class BackupStore<T>(NodeSet nodes, IReadOnlyList<string> copies, string nodeDirectory, int? keepDays)
    where T : IStoredBackup
{
    private readonly List<DrException> _copyFailures = [];

    /// <summary>What messages call one file.</summary>
    public abstract string Noun { get; }

    /// <summary>Why a file stays though a retention rule has selected it.</summary>
    public abstract string WhySpared { get; }

    /// <summary>The end of the question before a backup: where it is copied, and what expires.</summary>
    public string DescribeKeeping(bool expires)
    {
        var names = copies.Concat(Repositories.Select(place => place.Name)).ToList();
        var places = names.Count == 0 ? "" : $", with copies on {string.Join(", ", names)}";
        return expires && keepDays is { } days ? $"{places}, and remove {Noun}s older than {days} days" : places;
    }

    /// <summary>Lists the files of all places, newest first.</summary>
    /// <param name="verify">Whether to verify the files, if their kind allows that where they are stored.</param>
    public Task<(IReadOnlyList<T> Files, IReadOnlyList<DrException> Failures)> ListAsync(
        bool verify, CancellationToken cancellation) => ListAsync(verify ? int.MaxValue : 0, here: true, cancellation);

    /// <summary>Lists the files on the nodes and in the repositories. It opens none.</summary>
    internal Task<(IReadOnlyList<T> Files, IReadOnlyList<DrException> Failures)> ListCopiesAsync(
        CancellationToken cancellation) => ListAsync(0, here: false, cancellation);

    // To verify a file of a repository is to download it, so that ends once enough valid ones are found.
    private async Task<(IReadOnlyList<T> Files, IReadOnlyList<DrException> Failures)> ListAsync(
        int valid, bool here, CancellationToken cancellation)
    {
        var verify = valid > 0;
        var stored = InEachRepositoryAsync(place => ListInAsync(place, valid, cancellation));
        var (files, unlisted) = await StoredBackups.ListAsync(
            copies.Select(nodes.Get), (node, stop) => ListOnNodeAsync(node, nodeDirectory, verify, stop), cancellation)
            .ConfigureAwait(false);
        var failures = unlisted.ConvertAll(one => one.Failure);
        foreach (var (_, found, failure) in await stored.ConfigureAwait(false))
        {
            files.AddRange(found ?? []);
            failures.AddRange(failure is null ? [] : [failure]);
        }

        files.AddRange(here ? await ListHereAsync(verify, failures.Add, cancellation).ConfigureAwait(false) : []);
        return (StoredBackups.NewestFirst(files), failures);
    }

    /// <summary>Copies a file of this machine to all nodes and then all repositories. Each copy is verified.</summary>
    public async Task<IReadOnlyList<(string Node, string Path, DrException? Failure)>> CopyAsync(
        string file, string sha256, ChangePermit permit, CancellationToken cancellation)
    {
        var path = $"{nodeDirectory.TrimEnd('/')}/{Path.GetFileName(file)}";
        var made = new List<(string, string, DrException?)>();
        var outcomes = copies.Select(nodes.Get).ForEachAsync(SendAsync, NodeFanOut.DefaultThrottleLimit, cancellation);
        await foreach (var (node, _, failure) in outcomes.ConfigureAwait(false))
        {
            made.Add((node.Name, path, failure));
            _copyFailures.AddRange(failure is null ? [] : [failure]);
        }

        foreach (var (place, stored, failure) in await InEachRepositoryAsync(StoreAsync).ConfigureAwait(false))
        {
            made.Add((place, stored ?? Path.GetFileName(file), failure));
            _copyFailures.AddRange(failure is null ? [] : [failure]);
        }

        return made;

        async Task<string> StoreAsync(IRepositoryPlace place)
        {
            try
            {
                return await PutAsync(place, file, permit, cancellation).ConfigureAwait(false);
            }
            catch (Exception error) when (FileErrors.Knows(error))
            {
                throw Unreadable(file, error);
            }
        }

        async Task<string> SendAsync(INode node, CancellationToken stop)
        {
            var changing = RefusalOfCopy(node.Name) is { } refusal
                ? throw refusal
                : await nodes.ChangingAsync(node, permit, stop).ConfigureAwait(false);
            try
            {
                using var content = File.OpenRead(file);
                var found = await CopyToNode.RunAsync(changing, path, content, stop).ConfigureAwait(false);
                return found == sha256 ? found : throw WrongCopy(node.Name, path, sha256, found);
            }
            catch (Exception error) when (FileErrors.Knows(error))
            {
                throw Unreadable(file, error);
            }
        }
    }

    /// <summary>Lists all places, and applies <see cref="BackupRetention{T}.ChooseAsync"/> to them.</summary>
    public async Task<RetentionResult<T>> ChooseAsync(
        IEnumerable<T>? asked, DateTimeOffset? before, int? keepLast, CancellationToken cancellation)
    {
        var (kept, unread) = await ListAsync(keepLast ?? 1, here: true, cancellation).ConfigureAwait(false);
        var reached = asked?.Where(file => file.Node is null || unread.All(one => one.Node != file.Node)).ToList();
        var rules = await RetentionAsync(kept, cancellation).ConfigureAwait(false);
        var chosen = await rules.ChooseAsync(kept, reached, before, keepLast, cancellation).ConfigureAwait(false);
        return chosen with { Failures = [.. Unreported(unread), .. chosen.Failures] };
    }

    /// <summary>Removes one file.</summary>
    /// <returns>The failure; null if the file was removed.</returns>
    public async Task<DrException?> TryRemoveAsync(T file, ChangePermit permit, CancellationToken cancellation)
    {
        ArgumentNullException.ThrowIfNull(permit);
        try
        {
            if (file.Node is null)
            {
                File.Delete(file.Path);
                return null;
            }

            if (Repository(file.Node) is { } place)
            {
                await RemoveAsync(place, file.Path, permit, cancellation).ConfigureAwait(false);
                return null;
            }

            var changing = await nodes.ChangingAsync(nodes.Get(file.Node), permit, cancellation).ConfigureAwait(false);
            await changing.RunAsync(AsOwner.Remove(file.Path), cancellation).ConfigureAwait(false);
            return null;
        }
        catch (Exception error) when (error is DrException || FileErrors.Knows(error))
        {
            return error as DrException ?? NotRemoved(file.Path, error);
        }
    }

    /// <summary>
    /// Says which files a shorter keepDays than that of the last expiry removes; null if it is not shorter.
    /// </summary>
    public async Task<string?> DescribeShorteningAsync(CancellationToken cancellation)
    {
        var recorded = Record.Longer(keepDays);
        if (keepDays is not { } days || recorded == days)
        {
            return null;
        }

        var chosen = await ChooseAsync(asked: null, Clock.Now - TimeSpan.FromDays(days), keepLast: null, cancellation)
            .ConfigureAwait(false);
        var lines = chosen.Removable.Select(file => $"removes {StoredBackups.LocationOf(file)}")
            .DefaultIfEmpty($"no {Noun} is removed now, but later ones go sooner");
        return $"Shorten keepDays of the {Noun}s from {(recorded is null ? "unlimited" : $"{recorded}")} to {days}:"
            + string.Concat(lines.Select(line => $"\n  {line}"));
    }

    /// <summary>Removes the files that are older than keepDays, in every place.</summary>
    /// <param name="shortens">Whether the topology's keepDays applies even if the last expiry had a longer one.</param>
    public async Task<(IReadOnlyList<T> Removed, IReadOnlyList<DrException> Failures)> ExpireAsync(
        ChangePermit permit, bool shortens, CancellationToken cancellation)
    {
        var longest = shortens ? keepDays : Record.Longer(keepDays);
        var (removed, failures) = longest is { } days
            ? await RemoveOlderAsync(days, permit, cancellation).ConfigureAwait(false)
            : ([], []);

        // A full disk must not stop the expiry, so the record comes last.
        return longest == keepDays && Record.Write(keepDays) is { } failure
            ? (removed, [.. failures, failure])
            : (removed, failures);
    }

    private async Task<(IReadOnlyList<T> Removed, IReadOnlyList<DrException> Failures)> RemoveOlderAsync(
        int days, ChangePermit permit, CancellationToken cancellation)
    {
        // Verification reads whole files, so it runs only if one is old enough.
        var before = Clock.Now - TimeSpan.FromDays(days);
        var (listed, unread) = await ListAsync(verify: false, cancellation).ConfigureAwait(false);
        if (!listed.Any(file => file.CreatedAt < before))
        {
            return ([], [.. Unreported(unread)]);
        }

        var chosen = await ChooseAsync(asked: null, before, keepLast: null, cancellation).ConfigureAwait(false);
        var (removed, failures) = (new List<T>(), chosen.Failures.ToList());
        foreach (var file in chosen.Removable)
        {
            var failure = await TryRemoveAsync(file, permit, cancellation).ConfigureAwait(false);
            removed.AddRange(failure is null ? [file] : []);
            failures.AddRange(failure is null ? [] : [failure]);
        }

        return (removed, failures);
    }

    /// <summary>
    /// Fetches the newest file of the repositories from before a time, unless this machine has one that is as new.
    /// </summary>
    /// <returns>The failures of the repositories and the files that were passed over.</returns>
    public async Task<IReadOnlyList<DrException>> FetchNewestAsync(DateTimeOffset? before, CancellationToken stop)
    {
        var listed = await InEachRepositoryAsync(place => ListInAsync(place, 0, stop)).ConfigureAwait(false);
        var failures = listed.Select(one => one.Failure).OfType<DrException>().ToList();
        var here = listed.Length == 0 ? null : await DrException
            .UnlessAbsentAsync(() => ListHereAsync(verify: false, failures.Add, stop)).ConfigureAwait(false);
        var files = StoredBackups.NewestFirst(listed.SelectMany(one => one.Value ?? []).Concat(here ?? []))
            .Where(file => !(file.CreatedAt > before)).ToList();
        var own = files.Find(file => file.Node is null)?.CreatedAt;
        foreach (var file in files.TakeWhile(file => !(file.CreatedAt <= own)))
        {
            var (_, failure) = await DrException.TryAsync(() => KeepAsync(Repository(file.Node)!, file.Path, stop))
                .ConfigureAwait(false);
            if (failure is null)
            {
                break;
            }

            failures.Add(failure);
        }

        return failures;
    }

    private protected abstract KeepDaysRecord Record { get; }

    private protected abstract IReadOnlyList<IRepositoryPlace> Repositories { get; }

    private protected IRepositoryPlace? Repository(string? name) =>
        Repositories.FirstOrDefault(place => place.Name == name);

    private protected virtual DrException? RefusalOfCopy(string node) => null;

    private protected abstract Task<IReadOnlyList<T>> ListInAsync(
        IRepositoryPlace place, int valid, CancellationToken cancellation);

    private protected abstract Task<string> PutAsync(
        IRepositoryPlace place, string file, ChangePermit permit, CancellationToken cancellation);

    /// <summary>Fetches a copy into the directory on this machine, and returns its path there.</summary>
    private protected abstract Task<string> KeepAsync(
        IRepositoryPlace place, string path, CancellationToken cancellation);

    private protected virtual Task RemoveAsync(
        IRepositoryPlace place, string path, ChangePermit permit, CancellationToken cancellation) =>
        place.RemoveAsync(path, permit, cancellation);

    private protected abstract Task<IReadOnlyList<T>> ListHereAsync(
        bool verify, Action<DrException> failed, CancellationToken cancellation);

    private protected abstract Task<IReadOnlyList<T>> ListOnNodeAsync(
        INode node, string folder, bool verify, CancellationToken cancellation);

    private protected abstract Task<BackupRetention<T>> RetentionAsync(
        IReadOnlyList<T> kept, CancellationToken cancellation);

    private protected abstract DrException WrongCopy(string node, string path, string expected, string found);

    private protected abstract DrException Unreadable(string path, Exception cause);

    private protected abstract DrException NotRemoved(string path, Exception cause);

    // A node that is off fails its copy and then its listing. One error is enough.
    private IEnumerable<DrException> Unreported(IEnumerable<DrException> unread) =>
        unread.Where(failure => !_copyFailures.Exists(reported => reported.Node == failure.Node));

    private Task<(string Place, TValue? Value, DrException? Failure)[]> InEachRepositoryAsync<TValue>(
        Func<IRepositoryPlace, Task<TValue>> work)
        where TValue : class => Task.WhenAll(Repositories.Select(async place =>
        {
            var (value, failure) = await DrException.TryAsync(() => work(place)).ConfigureAwait(false);
            return (place.Name, value, failure?.For(place.Name));
        }));
}
