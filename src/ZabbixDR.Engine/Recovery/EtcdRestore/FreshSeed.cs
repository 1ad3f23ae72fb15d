using ZabbixDR.Engine.Etcd;
using ZabbixDR.Engine.Patroni;
using ZabbixDR.Engine.Recovery.Steps.Etcd;
using ZabbixDR.Engine.Recovery.Steps.Patroni;

namespace ZabbixDR.Engine.Recovery.EtcdRestore;

/// <summary>The first data of a fresh cluster.</summary>
/// <param name="Source">
/// The snapshot with the users, roles and passwords; null to create the users that the topology and Patroni name.
/// </param>
/// <param name="Folder">The folder of Patroni's keys.</param>
/// <param name="SystemIdentifier">PostgreSQL's system identifier, for Patroni's key initialize.</param>
/// <param name="Configuration">Patroni's dynamic configuration.</param>
/// <param name="User">The user with all rights that the run logs in as; null if authentication is off.</param>
/// <param name="PatroniUser">
/// Patroni's own user, if it must be created, or has another password in the snapshot; otherwise null.
/// </param>
/// <param name="PatroniFile">The file with that user's password, on the server that will be the primary.</param>
/// <param name="Users">The users of the new cluster.</param>
/// <param name="Grants">The rights of the users and roles in the new cluster.</param>
internal sealed record FreshSeed(
    SnapshotToRestore? Source,
    string Folder,
    string SystemIdentifier,
    ConfigurationToKeep Configuration,
    string? User,
    string? PatroniUser,
    string PatroniFile,
    IReadOnlyList<string> Users,
    IReadOnlyList<string> Grants)
{
    private const string RootUser = "root";

    /// <summary>Where the users come from, as the plan shows it.</summary>
    public string Origin => (Source, User, PatroniUser) switch
    {
        ({ } file, _, _) => $"users, roles and passwords of {file.Path}, SHA-256 {file.Sha256}"
            + (PatroniUser is null ? "" : $"; {PatroniUser} gets the password of Patroni's configuration"),
        (_, null, _) => "no snapshot: authentication is off, and there are no users",
        (_, _, null) => $"no snapshot: only {User}. Create any other users again by hand",
        _ => $"no snapshot: only {User} and Patroni's {PatroniUser}. Create any other users again by hand",
    };

    /// <summary>Finds the first data.</summary>
    /// <param name="healthy">A healthy member; null if there is none.</param>
    /// <param name="file">The snapshot; null if there is none.</param>
    /// <param name="content">The content of the snapshot; null if there is none.</param>
    /// <param name="first">The server that will be the primary.</param>
    /// <exception cref="DrException">
    /// <c>PatroniConfigurationUnknown</c>, <c>FreshNeedsPassword</c>, <c>FreshNeedsRoot</c>.
    /// </exception>
    public static async Task<FreshSeed> FindAsync(
        DeploymentSession deployment,
        string? healthy,
        SnapshotToRestore? file,
        EtcdSnapshotCheck? content,
        PatroniToReplace first,
        CancellationToken cancellation)
    {
        var folder = DcsKeys.Folder(deployment.Patroni.Settings);
        Func<Task<EtcdSnapshotCheck>>? snapshot = content is null ? null : () => Task.FromResult(content);
        var configuration = await ConfigurationToKeep.FindAsync(deployment, healthy, first.Node, snapshot, cancellation)
            .ConfigureAwait(false) ?? throw EtcdFreshErrors.PatroniConfigurationUnknown(folder);
        var user = RequireUser(deployment.Topology.Etcd!, content);
        var paths = await deployment.SettingsOf(first.Node, cancellation).PathsAsync().ConfigureAwait(false);
        var seed = new FreshSeed(
            file,
            folder,
            first.SystemIdentifier!,
            configuration,
            user,
            null,
            paths.PatroniConfigFile,
            content?.Users ?? [],
            content?.Grants ?? []);
        if (content is not null || user is null)
        {
            return seed;
        }

        var patroni = await deployment.SettingsOf(first.Node, cancellation).PatroniAsync().ConfigureAwait(false);
        var patroniUser = patroni?.File.EtcdUser == user ? null : patroni?.File.EtcdUser;
        return seed with
        {
            PatroniUser = patroniUser,
            Users = [.. new[] { user, patroniUser }.OfType<string>().Order(StringComparer.Ordinal)],
            Grants = [.. GrantsFor(patroniUser, folder).Order(StringComparer.Ordinal)],
        };
    }

    private static string? RequireUser(EtcdSettings etcd, EtcdSnapshotCheck? content)
    {
        if (content is { AuthEnabled: not true })
        {
            return null;
        }

        var user = etcd.User ?? (content is null ? null : RootUser);
        if (user is not null && etcd.Password is null)
        {
            throw EtcdFreshErrors.FreshNeedsPassword(user);
        }

        return content is null && user is not null and not RootUser ? throw EtcdFreshErrors.FreshNeedsRoot(user) : user;
    }

    // The rights that make-seed.sh grants.
    private static IEnumerable<string> GrantsFor(string? patroni, string folder)
    {
        yield return EtcdGrants.OfUser(RootUser, [RootUser]);
        yield return EtcdGrants.OfRole(RootUser, []);
        if (patroni is not null)
        {
            yield return EtcdGrants.OfUser(patroni, [patroni]);
            yield return EtcdGrants.OfRole(patroni, [EtcdGrants.ReadWriteIn($"{folder}/")]);
        }
    }
}
