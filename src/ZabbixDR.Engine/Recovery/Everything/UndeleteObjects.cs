using ZabbixDR.Engine.Backups.Buckets;

namespace ZabbixDR.Engine.Recovery.Everything;

/// <summary>Makes each object of the stanza what it was at some time. No version with data is removed.</summary>
internal sealed record UndeleteObjects : NodeStep
{
    // Each report counts as progress.
    private const int ReportEvery = 500;

    // A copy may have another ETag than its source.
    private readonly HashSet<string> _copied = [];

    public required int Repository { get; init; }

    public required DateTimeOffset Time { get; init; }

    private RepositorySettings Settings => RepositoryHost.Demand(Deployment.Topology, Repository);

    public static UndeleteObjects Plan(
        INode node, RepositorySettings repository, DateTimeOffset time, IReadOnlyList<LostObject> lost) => new()
        {
            Id = "undelete",
            Node = node.Name,
            What = $"Bring back {lost.Count} objects in the bucket {repository.Bucket}",
            Why = "They were deleted or overwritten after that time. The bucket has kept their versions.",
            Commands =
            [
                $"(S3) DeleteObject for the later delete markers of {lost.Count(one => one.IsOnlyDeleted)} objects",
                "(S3) CopyObject from the version of that time, for the others, and if the markers may not be removed",
            ],
            Idempotent = true,
            Proof = "The newest version of each object has the content of that time.",
            Undo = "Not needed: every version that contains data is kept.",
            TimeLimit = TimeSpan.FromMinutes(30),
            Repository = repository.Number,
            Time = time,
        };

    /// <summary>Lists the versions of the stanza's WAL and backup sets.</summary>
    public static async Task<List<ObjectVersion>> ListAsync(
        Bucket bucket, RepositorySettings repository, string stanza, CancellationToken cancellation)
    {
        string Prefix(string folder) => $"{repository.Path.Trim('/')}/{folder}/{stanza}/".TrimStart('/');
        return
        [
            .. await bucket.ListAsync(Prefix("archive"), cancellation).ConfigureAwait(false),
            .. await bucket.ListAsync(Prefix("backup"), cancellation).ConfigureAwait(false),
        ];
    }

    public override async Task<StepState> LookAsync(CancellationToken cancellation)
    {
        using var bucket = await Bucket.OpenAsync(Deployment, Seen, Settings, cancellation).ConfigureAwait(false);
        var count = (await FindLostAsync(bucket, cancellation).ConfigureAwait(false)).Count;
        return count == 0 ? StepState.Done("all objects are back") : StepState.NotDone($"{count} objects are missing");
    }

    public override async Task DoAsync(IProgress<OperationMessage>? messages, CancellationToken cancellation)
    {
        // The store has no fencing numbers, so a command on the node checks the number first.
        await Changed.RunAsync(new ChangingCommand("true"), cancellation).ConfigureAwait(false);
        using var bucket = await Bucket.OpenAsync(Deployment, Seen, Settings, cancellation).ConfigureAwait(false);
        var lost = await FindLostAsync(bucket, cancellation).ConfigureAwait(false);
        var (done, mayRemove) = (0, true);
        var options = new ParallelOptions
        {
            MaxDegreeOfParallelism = BucketRoute.Connections,
            CancellationToken = cancellation,
        };
        await System.Threading.Tasks.Parallel.ForEachAsync(lost, options, BringBackAsync).ConfigureAwait(false);

        async ValueTask BringBackAsync(LostObject one, CancellationToken stop)
        {
            if (!(one.IsOnlyDeleted && await TryUndeleteAsync(one, stop).ConfigureAwait(false)))
            {
                await bucket.CopyAsync(one.Then, stop).ConfigureAwait(false);
                lock (_copied)
                {
                    _copied.Add(one.Then.Key);
                }
            }

            if (Interlocked.Increment(ref done) is var count && count % ReportEvery == 0)
            {
                messages?.Report(new OperationMessage(IsWarning: false, $"{count} of {lost.Count} objects are back."));
            }
        }

        async Task<bool> TryUndeleteAsync(LostObject one, CancellationToken stop)
        {
            try
            {
                foreach (var marker in one.Later.TakeWhile(_ => mayRemove))
                {
                    await bucket.RemoveMarkerAsync(marker, stop).ConfigureAwait(false);
                }
            }
            catch (DrException refusal) when (refusal.Kind == DrErrorKind.Permission)
            {
                mayRemove = false;
            }

            return mayRemove;
        }
    }

    private async Task<List<LostObject>> FindLostAsync(Bucket bucket, CancellationToken cancellation)
    {
        var listing = await ListAsync(bucket, Settings, Deployment.PgBackRest.Stanza, cancellation)
            .ConfigureAwait(false);
        return LostObject.Since(Time, listing).FindAll(one => one.Later[0].IsMarker || !_copied.Contains(one.Then.Key));
    }
}
