using Authpb;
using Google.Protobuf;
using ZabbixDR.Engine.Etcd;

namespace ZabbixDR.Engine.Recovery.Everything;

/// <summary>A role of Patroni's user in etcd.</summary>
/// <param name="Grants">Its permissions, as <see cref="EtcdGrants"/> writes them.</param>
internal sealed partial record EtcdRoleToCreate(string Name, string Grants)
{
    /// <summary>The roles that a user has in a snapshot; null if it has none.</summary>
    public static IReadOnlyList<EtcdRoleToCreate>? Of(string user, IReadOnlyList<string> grants)
    {
        string? After(string start) =>
            grants.FirstOrDefault(line => line.StartsWith(start, StringComparison.Ordinal))?[start.Length..];

        var roles = (After($"user {user}: ") ?? "").Split(", ")
            .Select(role => new EtcdRoleToCreate(role, After($"role {role}: ") ?? ""))
            .Where(role => role.Name == "root" || role.Permissions().Any()).ToList();
        return roles.Count == 0 ? null : roles;
    }

    public IEnumerable<Permission> Permissions() => Grant().Matches(Grants).Select(grant => new Permission
    {
        PermType = Enum.Parse<Permission.Types.Type>(grant.Groups[1].Value, ignoreCase: true),
        Key = ByteString.CopyFromUtf8(grant.Groups["key"].Value),
        RangeEnd = ByteString.CopyFromUtf8(
            grant.Groups["end"] is { Success: true, Length: 0 } ? "\0" : grant.Groups["end"].Value),
    });

    [GeneratedRegex(@"(readwrite|read|write) (?:\[(?<key>.*?), (?<end>.*?)\)|(?<key>.+?))(?:, |$)")]
    private static partial Regex Grant();
}
