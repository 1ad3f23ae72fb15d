using YamlDotNet.RepresentationModel;
using ZabbixDR.Engine.Yaml;

namespace ZabbixDR.Engine.Topology;

/// <summary>A value of a topology file that names something on the management host.</summary>
/// <param name="Key">Its key, such as etcd.caFile.</param>
/// <param name="Node">Its place in the text.</param>
internal sealed record LocalValue(string Key, YamlScalarNode Node)
{
    public const string FilePrefix = "file:";

    public string Text => Node.Value ?? "";

    public bool IsSecret => Text.Split(':')[0] is "file" or "env" or "vault"
        && Key.Split('.')[0] is not ("name" or "sites" or "hooks" or "readiness");

    public bool IsStore => Key is "configuration.directory" or "etcd.snapshots.directory";

    public bool IsOfSsh => Key is "access.identityFile" or "access.knownHostsFile"
        || (Key == "access.sshConfigFile" && Text != AccessSettings.NoSshConfig);

    // The CA of a repository lies on the nodes.
    public bool IsCertificate => Key.Split('.') is [not "pgbackrest", .., "caFile" or "certFile" or "keyFile"]
        or ["zabbix", "tls", _] or ["approval", "allowedSigners"];

    /// <summary>The path as it is written; null for a secret in a variable or a vault.</summary>
    public string? Path => Text.StartsWith(FilePrefix, StringComparison.Ordinal) switch
    {
        true => Text[FilePrefix.Length..],
        false => IsSecret ? null : Text,
    };

    /// <summary>The values in the text of a valid topology file.</summary>
    public static List<LocalValue> In(string text) =>
    [
        .. Below("", YamlShape.Load(text).Documents[0].RootNode)
            .Where(value => value.Text is not ("" or "~" or "null"))
            .Where(value => value.IsSecret || value.IsStore || value.IsOfSsh || value.IsCertificate),
    ];

    /// <summary>The text with another path in this place. All else stays, also the comments.</summary>
    public string MoveIn(string text, string path)
    {
        var anchor = Node.Anchor.IsEmpty ? "" : $"&{Node.Anchor} ";
        var value = JsonSerializer.Serialize(IsSecret ? FilePrefix + path : path);
        var end = text[..(int)Node.End.Index].TrimEnd().Length;
        return text[..(int)Node.Start.Index] + anchor + value + text[end..];
    }

    private static IEnumerable<LocalValue> Below(string key, YamlNode node) => node switch
    {
        YamlScalarNode scalar => [new(key.TrimStart('.'), scalar)],
        YamlMappingNode mapping => mapping.Children.SelectMany(child => Below($"{key}.{child.Key}", child.Value)),
        _ => [],
    };
}
