using Authpb;
using Org.BouncyCastle.Crypto;
using Org.BouncyCastle.Crypto.Generators;

namespace ZabbixDR.Engine.Etcd.Snapshots;

/// <summary>The users and roles of a snapshot, with their password hashes (server/auth/store.go).</summary>
internal sealed class SnapshotUsers
{
    private readonly List<User> _users = [];
    private readonly List<Role> _roles = [];

    public void AddUser(ReadOnlySpan<byte> record) => _users.Add(EtcdGrants.Parsed(User.Parser, record) ?? new());

    public void AddRole(ReadOnlySpan<byte> record) => _roles.Add(EtcdGrants.Parsed(Role.Parser, record) ?? new());

    /// <summary>Why a login could not work with any password; null if its user may use the folder.</summary>
    public string? FindObstacle(EtcdLogin login)
    {
        if (Find(login) is not { } user)
        {
            return $"it has no user {login.User}";
        }

        var granted = _roles.Where(role => user.Roles.Contains(role.Name.ToStringUtf8()))
            .SelectMany(role => role.KeyPermission).ToList();
        var mayRead = Covers(granted.Where(one => one.PermType != Permission.Types.Type.Write), login.Folder);
        var mayWrite = Covers(granted.Where(one => one.PermType != Permission.Types.Type.Read), login.Folder);
        return user.Roles.Contains("root") || (mayRead && mayWrite)
            ? null
            : $"its user {login.User} may not read and write {login.Folder}/";
    }

    public bool HasPassword(EtcdLogin login)
    {
        try
        {
            return Find(login) is { } user && OpenBsdBCrypt.CheckPassword(
                user.Password.ToStringUtf8(), login.Password.Reveal().ToCharArray());
        }
        catch (Exception error) when (error is ArgumentException or DataLengthException or IndexOutOfRangeException)
        {
            // A user that was added with --no-password has no hash.
            return false;
        }
    }

    private User? Find(EtcdLogin login) => _users.Find(user => user.Name.ToStringUtf8() == login.User);

    // etcd joins ranges that touch each other. One zero byte means the end of all keys.
    private static bool Covers(IEnumerable<Permission> permissions, string folder)
    {
        var (reached, end) = ($"{folder}/", $"{folder}0");
        var ranges = permissions.Select(
            one => (From: one.Key.ToStringUtf8(), To: one.RangeEnd.Span is [0] ? end : one.RangeEnd.ToStringUtf8()));
        foreach (var (from, to) in ranges.OrderBy(range => range.From, StringComparer.Ordinal))
        {
            if (string.CompareOrdinal(from, reached) <= 0 && string.CompareOrdinal(to, reached) > 0)
            {
                reached = to;
            }
        }

        return string.CompareOrdinal(reached, end) >= 0;
    }
}
