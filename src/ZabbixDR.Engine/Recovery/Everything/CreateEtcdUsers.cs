using Etcdserverpb;
using ZabbixDR.Engine.Etcd;
using ZabbixDR.Engine.Etcd.Transport;
using ZabbixDR.Engine.Runs.Locks;

namespace ZabbixDR.Engine.Recovery.Everything;

/// <summary>Creates etcd's users with their passwords, and turns authentication on.</summary>
internal sealed record CreateEtcdUsers : RunStep
{
    private const string Tried = "Creating etcd's users";

    public required string Member { get; init; }
    public required EtcdUsersToCreate Users { get; init; }

    private string Asked => RunNodes.EtcdMember(Member);

    public static CreateEtcdUsers Plan(string member, EtcdUsersToCreate users) => new()
    {
        Id = "create-etcd-users",
        What = $"Create etcd's {string.Join(" and ", Names(users))}, and turn authentication on",
        Why = "Without it, anyone who can reach etcd could take the leader role from the primary.",
        Commands =
        [
            .. (users.Roles ?? []).Select(role => SafeText.Of($"(etcd) role add {role.Name}: {role.Grants}")),
            .. Names(users).Select(name => $"(etcd) user add {name}, user grant-role {name}"),
            "(etcd) auth enable",
        ],
        Idempotent = true,
        Proof = "etcd requires a login, and accepts the topology's.",
        Undo = "etcdctl auth disable",
        TimeLimit = TimeSpan.FromMinutes(2),
        Member = member,
        Users = users,
    };

    public override IEnumerable<string?> OtherNodes() => [Member];

    public override async Task<StepState> LookAsync(CancellationToken cancellation)
    {
        var found = await Deployment.Etcd
            .WithAsync(Asked, etcd => EtcdUsers.ReadAsync(etcd, cancellation), cancellation).ConfigureAwait(false);
        return found is (true, var names)
            ? StepState.Done($"authentication is on, for {string.Join(", ", names)}")
            : StepState.NotDone("authentication is off");
    }

    public override Task DoAsync(IProgress<OperationMessage>? messages, CancellationToken cancellation) =>
        Deployment.Etcd.WithAsync(Asked, etcd => CreateAsync(etcd, cancellation), cancellation);

    private async Task<bool> CreateAsync(EtcdConnection etcd, CancellationToken cancellation)
    {
        var existing = (await EtcdUsers.ReadAsync(etcd, cancellation).ConfigureAwait(false))?.Names ?? [];
        var password = etcd.Target.Secrets.Read(etcd.Target.Settings.Password!, "etcd's password", cancellation);
        await AddAsync(Users.Root, password.Reveal(), [Users.Root]).ConfigureAwait(false);
        if (Users.Patroni is { } patroni)
        {
            var node = RunNodes.Observe(Users.PatroniNode);
            var file = await Deployment.SettingsOf(node, cancellation).PatroniAsync().ConfigureAwait(false);
            var roles = Users.Roles ?? [new(patroni, $"readwrite [{Users.Folder}/, {Users.Folder}0)")];
            await AddRolesAsync(etcd, roles, cancellation).ConfigureAwait(false);
            await AddAsync(patroni, file?.EtcdPassword()?.Reveal() ?? "", roles.Select(role => role.Name))
                .ConfigureAwait(false);
        }

        await etcd.AuthAsync(
            "Turning etcd's authentication on",
            (auth, options) => auth.AuthEnableAsync(new AuthEnableRequest(), options),
            cancellation).ConfigureAwait(false);
        return true;

        async Task AddAsync(string name, string secret, IEnumerable<string> roles)
        {
            if (!existing.Contains(name))
            {
                var user = new AuthUserAddRequest { Name = name, Password = secret };
                await etcd.AuthAsync(Tried, (auth, options) => auth.UserAddAsync(user, options), cancellation)
                    .ConfigureAwait(false);
            }

            foreach (var role in roles.Select(role => new AuthUserGrantRoleRequest { User = name, Role = role }))
            {
                await etcd.AuthAsync(Tried, (auth, options) => auth.UserGrantRoleAsync(role, options), cancellation)
                    .ConfigureAwait(false);
            }
        }
    }

    private static async Task AddRolesAsync(
        EtcdConnection etcd, IReadOnlyList<EtcdRoleToCreate> roles, CancellationToken cancellation)
    {
        var existing = await etcd.AuthAsync(
            Tried, (auth, options) => auth.RoleListAsync(new AuthRoleListRequest(), options), cancellation)
            .ConfigureAwait(false);
        foreach (var name in roles.Select(role => role.Name).Except(existing.Roles))
        {
            var role = new AuthRoleAddRequest { Name = name };
            await etcd.AuthAsync(Tried, (auth, options) => auth.RoleAddAsync(role, options), cancellation)
                .ConfigureAwait(false);
        }

        var grants = roles.SelectMany(
            role => role.Permissions(),
            (role, permission) => new AuthRoleGrantPermissionRequest { Name = role.Name, Perm = permission });
        foreach (var grant in grants)
        {
            await etcd.AuthAsync(Tried, (auth, options) => auth.RoleGrantPermissionAsync(grant, options), cancellation)
                .ConfigureAwait(false);
        }
    }

    private static IEnumerable<string> Names(EtcdUsersToCreate users) =>
        new[] { users.Root, users.Patroni }.OfType<string>();
}
