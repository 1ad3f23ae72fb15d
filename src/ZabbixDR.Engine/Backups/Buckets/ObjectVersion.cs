namespace ZabbixDR.Engine.Backups.Buckets;

/// <summary>A version of an object in a bucket, or the marker of its deletion.</summary>
/// <param name="Key">The object's key.</param>
/// <param name="Id">The version's id.</param>
/// <param name="Time">When it was written, by the store's clock.</param>
/// <param name="Tag">The ETag of its content; null for a marker.</param>
internal sealed record ObjectVersion(string Key, string Id, DateTimeOffset Time, string? Tag)
{
    public bool IsMarker => Tag is null;
}
