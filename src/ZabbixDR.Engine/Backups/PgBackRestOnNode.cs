using ZabbixDR.Engine.Nodes.Probes;
using ZabbixDR.Engine.PgBackRest.Config;

namespace ZabbixDR.Engine.Backups;

/// <summary>pgBackRest's configuration on a node, from all of its files. The node itself removes the secrets.</summary>
/// <param name="Path">The main file, or the first included file where there is no main file.</param>
/// <param name="Text">The text of all files, without secrets.</param>
/// <param name="File">The parsed text.</param>
internal sealed record PgBackRestOnNode(string Path, ConfigurationText Text, PgBackRestFile File)
{
    /// <summary>Reads the first existing main file and the included files.</summary>
    /// <exception cref="DrException">
    /// <c>ConfigurationMissing</c>, <c>PlatformUnknown</c>, and those of <see cref="INode"/>.
    /// </exception>
    public static async Task<PgBackRestOnNode> ReadAsync(
        DeploymentSession deployment, INode node, CancellationToken cancellation)
    {
        var platform = await NodePlatform.ReadAsync(node, cancellation).ConfigureAwait(false);
        var files = new NodePaths(deployment.Topology, platform).PgBackRestConfigFiles;
        var sources = await deployment.PgBackRest.ConfigurationOn(node).ReadSourcesAsync(files, cancellation)
            .ConfigureAwait(false);
        var text = sources.Whole ?? throw ConfigurationMissing(node, files);
        var path = sources.Main is null ? sources.Included[0].Path : sources.Path;
        var file = PgBackRestFile.Parse(text, deployment.PgBackRest.Stanza);
        return new PgBackRestOnNode(path, ConfigurationText.Parse(text), file);
    }

    public bool Encrypts(string stanza, int repository) =>
        Text.InEffect(stanza, null, $"repo{repository}-cipher-type") is not (null or "none");

    /// <error>The node has no pgBackRest configuration file.</error>
    private static DrException ConfigurationMissing(INode node, IReadOnlyList<string> paths) => DrException.Of(
        DrErrorKind.NotFound,
        node.Name,
        $"Reading {string.Join(" or ", paths)}",
        "the file does not exist",
        "Run Install-PgBackRestConfiguration.")
        .Advising(RepairCmdlets.InstallConfiguration);
}
