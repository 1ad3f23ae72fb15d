namespace ZabbixDR.Engine.Etcd.Snapshots;

/// <summary>The SHA-256 values of a snapshot, in hexadecimal.</summary>
/// <param name="Expected">The database's checksum in the last 32 bytes of the file.</param>
/// <param name="Actual">The database's computed checksum.</param>
/// <param name="WholeFile">The checksum of the whole file, as sha256sum prints it.</param>
internal sealed record SnapshotDigest(string Expected, string Actual, string WholeFile)
{
    public bool IsSound => Expected == Actual;
}
