using Etcdserverpb;
using Grpc.Core;
using ZabbixDR.Engine.Etcd.Transport;

namespace ZabbixDR.Engine.Etcd;

/// <summary>Reads etcd's users and roles.</summary>
internal static class EtcdUsers
{
    /// <summary>
    /// The sorted names of the users, and whether authentication is on; null where the user may not list them: only
    /// root may.
    /// </summary>
    public static async Task<(bool AuthEnabled, IReadOnlyList<string> Names)?> ReadAsync(
        EtcdConnection connection, CancellationToken cancellation)
    {
        try
        {
            var status = await StatusAsync(connection, cancellation).ConfigureAwait(false);
            var users = await ListAsync(connection, cancellation).ConfigureAwait(false);
            return (status.Enabled, [.. users.Order(StringComparer.Ordinal)]);
        }
        catch (DrException failure) when (failure.Id == "EtcdPermissionDenied")
        {
            return null;
        }
    }

    /// <summary>
    /// The revision of etcd's users, roles and passwords (0 before etcd 3.5), and the grants of the users and roles.
    /// </summary>
    /// <exception cref="DrException">
    /// <c>EtcdPermissionDenied</c>, for any user but root; those of a connection to the member.
    /// </exception>
    public static async Task<(long Revision, IReadOnlyList<string> Grants)> ReadGrantsAsync(
        EtcdConnection connection, CancellationToken cancellation)
    {
        const string Roles = "Reading etcd's roles";
        var status = await StatusAsync(connection, cancellation).ConfigureAwait(false);
        var grants = new List<string>();
        foreach (var user in await ListAsync(connection, cancellation).ConfigureAwait(false))
        {
            var request = new AuthUserGetRequest { Name = user };
            var found = await connection.AuthAsync(
                "Reading etcd's users", (client, options) => client.UserGetAsync(request, options), cancellation)
                .ConfigureAwait(false);
            grants.Add(EtcdGrants.OfUser(user, found.Roles));
        }

        var list = await connection.AuthAsync(
            Roles, (client, options) => client.RoleListAsync(new AuthRoleListRequest(), options), cancellation)
            .ConfigureAwait(false);
        foreach (var role in list.Roles)
        {
            var request = new AuthRoleGetRequest { Role = role };
            var found = await connection.AuthAsync(
                Roles, (client, options) => client.RoleGetAsync(request, options), cancellation).ConfigureAwait(false);
            grants.Add(EtcdGrants.OfRole(role, found.Perm));
        }

        return ((long)status.AuthRevision, [.. grants.Order(StringComparer.Ordinal)]);
    }

    private static async Task<AuthStatusResponse> StatusAsync(EtcdConnection connection, CancellationToken cancellation)
    {
        const string Tried = "Reading whether etcd requires authentication";
        try
        {
            return await connection.AuthAsync(
                Tried, (client, options) => client.AuthStatusAsync(new AuthStatusRequest(), options), cancellation)
                .ConfigureAwait(false);
        }
        catch (DrException old) when (old.InnerException is RpcException { StatusCode: StatusCode.Unimplemented })
        {
            // etcd 3.4 lacks the call. Its reason for refusing a login without a name tells the same.
            var (_, refusal) = await DrException.TryAsync(() => connection.AuthAsync(
                Tried, (client, options) => client.AuthenticateAsync(new AuthenticateRequest(), options), cancellation))
                .ConfigureAwait(false);
            var isOn = refusal is null or { Id: "EtcdPasswordWrong" };
            return isOn || EtcdConnection.IsAuthenticationOff(refusal!) ? new() { Enabled = isOn } : throw refusal!;
        }
    }

    /// <summary>The names of the users. With authentication, only the role root may list them.</summary>
    public static async Task<IEnumerable<string>> ListAsync(
        EtcdConnection connection, CancellationToken cancellation) =>
        (await connection.AuthAsync(
            "Listing etcd's users",
            (client, options) => client.UserListAsync(new AuthUserListRequest(), options),
            cancellation).ConfigureAwait(false)).Users;
}
