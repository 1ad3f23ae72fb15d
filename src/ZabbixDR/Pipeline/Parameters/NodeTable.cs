using System.Collections;

namespace ZabbixDR.Pipeline.Parameters;

/// <summary>Reads nodes from the hash tables of a user.</summary>
internal static class NodeTable
{
    private static readonly string[] s_keys = ["Name", "Site", "Address", "Roles", "SshPort"];

    /// <summary>The nodes.</summary>
    /// <exception cref="DrException"><c>NodeAnswerInvalid</c>.</exception>
    public static IReadOnlyList<DrTopologyNode> Read(IEnumerable<Hashtable> tables) => [.. tables.Select(Read)];

    private static DrTopologyNode Read(Hashtable table)
    {
        var answers = new Hashtable(table, StringComparer.OrdinalIgnoreCase);
        var unknown = answers.Keys.Cast<object>()
            .FirstOrDefault(key => !s_keys.Contains($"{key}", StringComparer.OrdinalIgnoreCase));
        if (unknown is not null)
        {
            throw NodeAnswerInvalid($"the key {unknown} is unknown");
        }

        return new DrTopologyNode(
            Needed<string>(answers, "Name"),
            Needed<string>(answers, "Site"),
            Needed<string>(answers, "Address"),
            answers.ContainsKey("SshPort") ? Needed<int>(answers, "SshPort") : null,
            [.. Needed<string[]>(answers, "Roles").Select(ReadRole)]);
    }

    private static NodeRole ReadRole(string text) =>
        Convert<NodeRole>("Roles", text.Replace("-", "", StringComparison.Ordinal));

    private static T Needed<T>(Hashtable answers, string key) =>
        answers[key] is { } value ? Convert<T>(key, value) : throw NodeAnswerInvalid($"the key {key} is missing");

    private static T Convert<T>(string key, object value) =>
        LanguagePrimitives.TryConvertTo<T>(value, out var converted)
            ? converted
            : throw NodeAnswerInvalid($"{key} cannot be '{value}'");

    /// <error>A hash table in -Node does not describe a node.</error>
    private static DrException NodeAnswerInvalid(string reason) => DrException.Of(
        DrErrorKind.InvalidInput,
        null,
        "Reading a node of -Node",
        reason,
        "Give each node as @{ Name = 'pg-siteA'; Site = 'A'; Address = '10.1.0.11'; Roles = 'postgres' }, "
        + "and with SshPort if it is not 22.");
}
