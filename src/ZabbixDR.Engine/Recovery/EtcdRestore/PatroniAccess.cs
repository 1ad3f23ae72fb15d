using ZabbixDR.Engine.Cluster;
using ZabbixDR.Engine.Etcd;
using ZabbixDR.Engine.Etcd.Snapshots;
using ZabbixDR.Engine.Observation;

namespace ZabbixDR.Engine.Recovery.EtcdRestore;

/// <summary>
/// Whether Patroni can log in with the users of a snapshot. A restore replaces each running Patroni, and a new one that
/// cannot log in passes no health check. So such a snapshot is refused, even with -Force.
/// </summary>
/// <param name="Logins">The different logins of the servers, each with a node that has it.</param>
internal sealed record PatroniAccess(IReadOnlyList<(string Node, EtcdLogin Login)> Logins)
{
    /// <summary>The newest snapshot here with Patroni's user; null if none has it, or the chosen one does.</summary>
    public string? Alternative { get; init; }

    /// <summary>The topology's login, with which the run continues on the restored data.</summary>
    public EtcdLogin? TopologyLogin { get; init; }

    /// <exception cref="DrException">Those of the nodes.</exception>
    public static async Task<PatroniAccess> ReadAsync(
        DeploymentSession deployment, PatroniUnit[] patronis, SnapshotToRestore? file, CancellationToken cancellation)
    {
        if (file?.Users is not { } users)
        {
            return new([]);
        }

        var all = await Task.WhenAll(patronis.Select(one => ReadOneAsync(one.Node))).ConfigureAwait(false);
        var logins = all.SelectMany(one => one).DistinctBy(one => (one.Login.User, one.Login.Password.Reveal()));
        var user = deployment.Topology.Etcd!.User;
        var password = user is null ? null : deployment.Etcd.Password(cancellation);
        var access = new PatroniAccess([.. logins])
        {
            TopologyLogin = password is null ? null : new(user!, password, ""),
        };
        return access.HasUsersIn(users) ? access : access with
        {
            Alternative = await access.FindAlternativeAsync(deployment, cancellation).ConfigureAwait(false),
        };

        async Task<(string Node, EtcdLogin Login)[]> ReadOneAsync(INode node)
        {
            var own = await PatroniLogins.ReadAsync(deployment.Topology, node, cancellation).ConfigureAwait(false);
            return PatroniEtcdLogin.Of(deployment.Topology, own) is { } login ? [(node.Name, login)] : [];
        }
    }

    /// <summary>
    /// The user that a fresh cluster gives Patroni's current password; null for none. It is never the one that the run
    /// itself logs in as.
    /// </summary>
    public string? UserToRenew(FreshSeed seed) =>
        Logins is [var (_, login)] && login.User != seed.User && seed.Source?.Users?.HasPassword(login) is false
            ? login.User
            : null;

    /// <param name="file">The snapshot.</param>
    /// <param name="command">The restore, as the advice repeats it.</param>
    /// <param name="renewed">The result of <see cref="UserToRenew"/>, for a fresh cluster.</param>
    /// <exception cref="DrException">
    /// <c>SnapshotWithoutPatroniUser</c>, <c>SnapshotPasswordDiffers</c>, <c>SnapshotRefusesTopologyPassword</c>.
    /// </exception>
    public void Require(SnapshotToRestore file, string command, string? renewed = null)
    {
        foreach (var (node, login) in Logins)
        {
            if (file.Users?.FindObstacle(login) is { } obstacle)
            {
                throw SnapshotWithoutPatroniUser(file, node, obstacle, command);
            }

            if (login.User != renewed && file.Users?.HasPassword(login) is false)
            {
                throw SnapshotPasswordDiffers(file, node, login.User);
            }
        }

        if (TopologyLogin is { } own && file.Users?.HasPassword(own) is false)
        {
            throw SnapshotRefusesTopologyPassword(file, own.User);
        }
    }

    private bool HasUsersIn(SnapshotUsers users) => Logins.All(one => users.FindObstacle(one.Login) is null);

    private async Task<string?> FindAlternativeAsync(DeploymentSession deployment, CancellationToken cancellation)
    {
        var snapshots = deployment.Topology.Etcd!.SnapshotDirectory is { } folder && Directory.Exists(folder)
            ? SnapshotsHere.List(folder, [.. deployment.Nodes.With(NodeRole.Etcd).Select(node => node.Name)])
            : [];
        foreach (var path in snapshots.Select(snapshot => snapshot.Path))
        {
            var content = new SnapshotContent();
            var (check, _) = await DrException.TryAsync(() => SnapshotFile.CheckIntoAsync(path, content, cancellation))
                .ConfigureAwait(false);
            if (check?.Status == EtcdSnapshotStatus.Valid && HasUsersIn(content.Users))
            {
                return path;
            }
        }

        return null;
    }

    /// <error>The snapshot lacks Patroni's etcd user, or its privileges.</error>
    private DrException SnapshotWithoutPatroniUser(SnapshotToRestore file, string node, string obstacle, string command)
    {
        var remedy = Alternative is null
            ? "Choose another snapshot (Get-EtcdSnapshot). If etcd runs, create the user and its role with etcdctl, "
                + "and run Save-EtcdSnapshot. Or set a user of this snapshot under etcd3 in Patroni's configuration."
            : $"Use the newest snapshot that has this user: {command} {PowerShellText.Quote(Alternative)}";
        return DrException.Refusal(
            DrErrorKind.InvalidData,
            node,
            $"Checking Patroni's login in {file.Path}",
            $"{obstacle}, so Patroni could not start after the restore",
            remedy);
    }

    /// <error>Patroni's etcd user has a different password in the snapshot than in Patroni's configuration.</error>
    private static DrException SnapshotPasswordDiffers(SnapshotToRestore file, string node, string user) =>
        DrException.Refusal(
            DrErrorKind.InvalidData,
            node,
            $"Checking Patroni's login in {file.Path}",
            $"its user {user} has a different password than in Patroni's configuration, so Patroni could not start",
            "If etcd accepts Patroni now, run Save-EtcdSnapshot. Otherwise set the snapshot's "
                + "password under etcd3 in Patroni's configuration. Restore-EtcdSnapshot -Fresh keeps Patroni's "
                + "password if it is the same on all servers and the topology logs in as a different user.");

    /// <error>The topology's etcd user has a different password in the snapshot than in etcd.password.</error>
    private static DrException SnapshotRefusesTopologyPassword(SnapshotToRestore file, string user) =>
        DrException.Refusal(
            DrErrorKind.InvalidData,
            null,
            $"Checking the topology's login in {file.Path}",
            $"its user {user} has a different password than etcd.password, "
                + "so the run could not log in after the restore",
            "Choose a later snapshot (Get-EtcdSnapshot). Or put the snapshot's password into the "
                + "secret that etcd.password names, restore with -Force, and then change the password again.");
}
