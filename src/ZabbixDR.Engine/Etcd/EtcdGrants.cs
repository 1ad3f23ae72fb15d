using Authpb;
using Google.Protobuf;

namespace ZabbixDR.Engine.Etcd;

/// <summary>
/// The roles of etcd's users and the permissions of its roles, one a line, to read them and to compare them before and
/// after a change: <c>user patroni: patroni</c>, <c>role patroni: readwrite [/service/, /service0)</c>.
/// </summary>
internal static class EtcdGrants
{
    private const string None = "nothing";

    /// <summary>A user's roles.</summary>
    public static string OfUser(string user, IEnumerable<string> roles) => $"user {user}: {Join(roles)}";

    /// <summary>
    /// A role's permissions. Those of root do not count: it may do everything, and since 3.6 etcd reports a permission
    /// for it that it does not store (server/auth/store.go, RoleGet).
    /// </summary>
    public static string OfRole(string role, IEnumerable<Permission> permissions) =>
        $"role {role}: {Join(role == "root" ? [] : permissions.Select(Describe))}";

    /// <summary>
    /// The permission to read and write in a folder, as <c>role grant-permission --prefix</c> grants it. The range ends
    /// at the folder's name with the character after the slash.
    /// </summary>
    public static Permission ReadWriteIn(string folder) => new()
    {
        PermType = Permission.Types.Type.Readwrite,
        Key = ByteString.CopyFromUtf8(folder),
        RangeEnd = ByteString.CopyFromUtf8($"{folder[..^1]}0"),
    };

    /// <summary>
    /// A user in etcd's storage format (api/authpb/auth.proto); empty where the record has another format.
    /// </summary>
    public static IEnumerable<string> OfUser(ReadOnlySpan<byte> record) =>
        Parsed(User.Parser, record) is { } user ? [OfUser(user.Name.ToStringUtf8(), user.Roles)] : [];

    /// <summary>A role in etcd's storage format; empty where the record has another format.</summary>
    public static IEnumerable<string> OfRole(ReadOnlySpan<byte> record) =>
        Parsed(Role.Parser, record) is { } role ? [OfRole(role.Name.ToStringUtf8(), role.KeyPermission)] : [];

    private static string Join(IEnumerable<string> names) =>
        string.Join(", ", names.Order(StringComparer.Ordinal).DefaultIfEmpty(None));

    public static T? Parsed<T>(MessageParser<T> parser, ReadOnlySpan<byte> record)
        where T : class, IMessage<T>
    {
        try
        {
            return record.IsEmpty ? null : parser.ParseFrom(record.ToArray());
        }
        catch (InvalidProtocolBufferException)
        {
            return null;
        }
    }

    private static string Describe(Permission permission)
    {
        var key = permission.Key.ToStringUtf8();
        var keys = permission.RangeEnd.Span switch
        {
            [] => key,
            // One zero byte means the end of all keys.
            [0] => $"[{key}, )",
            _ => $"[{key}, {permission.RangeEnd.ToStringUtf8()})",
        };
        return $"{permission.PermType.ToString().ToLowerInvariant()} {keys}";
    }
}
