using ZabbixDR.Engine.Configuration.Archive;

namespace ZabbixDR.Engine.Configuration;

/// <summary>
/// The limits of a topology that has no configuration.key, and has not declined one. Its archives would have every
/// password and private key in clear text.
/// </summary>
internal static class ClearText
{
    /// <summary>How to get a key, or to decline it.</summary>
    public const string Remedy = "Put the output of openssl rand -hex 32 into a file with mode 0600, set "
        + "configuration.key to file:PATH in the topology, connect again, and run Backup-DrConfiguration. To do "
        + "without encryption, set configuration.allowUnencrypted to true instead.";

    public static bool IsUnintended(DrTopology topology) =>
        topology.Configuration is null or { Key: null, AllowUnencrypted: false };

    /// <summary>Refuses the first such archive. A deployment that already has some must not stop taking them.</summary>
    /// <exception cref="DrException"><c>ConfigurationKeyRequired</c>.</exception>
    public static void RequireNoFirst(ConfigurationArchives archives, string directory)
    {
        var directories = new[] { directory, archives.Topology.Configuration?.Directory }.OfType<string>();
        if (IsUnintended(archives.Topology)
            && directories.SelectMany(archives.Files).All(file => ArchiveName.IsSealed(file.Name)))
        {
            throw ConfigurationKeyRequired();
        }
    }

    /// <summary>The reason why a node gets no copy; null if it may have one.</summary>
    public static DrException? RefusalOfCopy(DrTopology topology, string node) =>
        IsUnintended(topology) && topology.Nodes.Count > 1 ? ConfigurationCopyNotEncrypted(node) : null;

    /// <error>A deployment would get its first archive without encryption, and has not allowed that.</error>
    private static DrException ConfigurationKeyRequired() => DrException.Refusal(
        DrErrorKind.Precondition,
        null,
        "Writing a configuration archive",
        "the topology has no configuration.key, so it would have all passwords and private keys in clear text",
        Remedy);

    /// <error>An archive is not encrypted, so it was not copied to a node.</error>
    private static DrException ConfigurationCopyNotEncrypted(string node) => DrException.Of(
        DrErrorKind.Precondition,
        node,
        "Copying the configuration archive",
        "the node would get the private keys of the others in clear text, so only the management host has the archive",
        Remedy);
}
