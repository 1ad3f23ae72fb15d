namespace ZabbixDR.Engine.PgBackRest.Config;

/// <summary>pgBackRest's configuration on a node, from all of its files. The node itself removes the secrets.</summary>
/// <param name="Path">The main file, or the first included file where there is no main file.</param>
/// <param name="Text">The text of all files, without secrets.</param>
/// <param name="File">The parsed text.</param>
internal sealed record PgBackRestOnNode(string Path, ConfigurationText Text, PgBackRestFile File)
{
    public bool Encrypts(string stanza, int repository) =>
        Text.InEffect(stanza, null, $"repo{repository}-cipher-type") is not (null or "none");
}
