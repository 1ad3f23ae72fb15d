namespace ZabbixDR.Engine.Backups.Buckets;

/// <summary>An object that existed at some time, and was deleted or overwritten since.</summary>
/// <param name="Then">Its version at that time.</param>
/// <param name="Later">What came after it, the newest first.</param>
internal sealed record LostObject(ObjectVersion Then, IReadOnlyList<ObjectVersion> Later)
{
    /// <summary>Whether it is back once the later markers are gone.</summary>
    public bool IsOnlyDeleted => Later.All(version => version.IsMarker);

    /// <summary>Finds them in a listing, in which the versions of a key come newest first.</summary>
    public static List<LostObject> Since(DateTimeOffset time, IEnumerable<ObjectVersion> listing) =>
    [
        .. from versions in listing.GroupBy(version => version.Key)
           let ordered = versions.OrderByDescending(version => version.Time).ToList()
           let then = ordered.Find(version => version.Time <= time)
           where then is { IsMarker: false } && ordered[0].Tag != then.Tag
           select new LostObject(then, [.. ordered.TakeWhile(version => version != then)]),
    ];
}
