using ZabbixDR.Engine.Etcd.Health;
using ZabbixDR.Engine.Etcd.Members;
using ZabbixDR.Engine.Etcd.Snapshots;
using ZabbixDR.Engine.Etcd.Transport;
using ZabbixDR.Engine.Nodes.Secrets;

namespace ZabbixDR.Engine.Etcd;

/// <summary>The deployment's etcd. It keeps no connection: each operation makes its own.</summary>
public sealed class EtcdCluster
{
    private readonly List<EtcdTarget> _members;
    private readonly EtcdSettings _settings;
    private readonly string? _patroniFolder;

    /// <summary>Prepares the client. Opens no connection yet.</summary>
    public EtcdCluster(DrTopology topology, EtcdSettings settings, NodeSet nodes, SecretReader secrets)
        : this(topology, settings, nodes, secrets, EtcdWire.To)
    {
    }

    /// <summary>Prepares the client over a given transport.</summary>
    internal EtcdCluster(
        DrTopology topology, EtcdSettings settings, NodeSet nodes, SecretReader secrets,
        Func<EtcdTarget, EtcdWire> wire)
    {
        _settings = settings;
        _patroniFolder = topology.Patroni is { } patroni ? PatroniFolder.Of(patroni) : null;
        var isTunneled = settings.Via == AccessRoute.Ssh;

        // SSH applies a short limit itself. After it, the relay has still to start and to connect.
        var usual = AccessSettings.DefaultConnectTimeout;
        var limit = topology.Access.ConnectTimeout is { } own && (!isTunneled || own > usual) ? own : usual;
        _members = [.. nodes.With(NodeRole.Etcd).Select(one => new EtcdTarget(one.Definition, settings, limit, secrets)
        {
            Wire = wire,
            ObservedKey = topology.Postgres?.MonitorUser is null ? null : $"{_patroniFolder}/leader",
            Tunnel = isTunneled ? new EtcdTunnel(one, settings) : null,
        })];
        Membership = new EtcdMembership(_members, Find, SurveyAsync);
    }

    /// <summary>The list of members, and its changes.</summary>
    public EtcdMembership Membership { get; }

    /// <summary>Probes one member. Its failure is part of the result, not an exception.</summary>
    /// <param name="member">The member's name, or its endpoint's URL.</param>
    /// <exception cref="DrException">
    /// <c>EtcdMemberNotInTopology</c>, <c>EtcdCertificateUnreadable</c>, and those of <see cref="SecretReader"/>.
    /// </exception>
    public async Task<EtcdEndpoint> LookAsync(string member, CancellationToken cancellation) =>
        (await EndpointProbe.LookAsync(Find(member), cancellation).ConfigureAwait(false)).Endpoint;

    /// <summary>Probes one member, and reads its own list of members and a folder of keys.</summary>
    /// <param name="member">The member's name.</param>
    /// <param name="folder">The folder; null for none.</param>
    /// <exception cref="DrException">Those of <see cref="LookAsync"/>.</exception>
    internal async Task<EtcdView> ViewAsync(string member, string? folder, CancellationToken cancellation)
    {
        Fact<IReadOnlyList<EtcdMember>> members = default;
        Fact<IReadOnlyDictionary<string, string>> keys = default;
        var (endpoint, failure) =
            await EndpointProbe.LookAsync(Find(member), ReadAsync, cancellation).ConfigureAwait(false);
        return failure is null ? new(endpoint, members, keys) : new(endpoint, new(null, failure), new(null, failure));

        async Task ReadAsync(EtcdConnection connection)
        {
            members = await DrException.TryAsync(() => ListAsync(connection)).ConfigureAwait(false);
            if (folder is not null)
            {
                keys = await DrException.TryAsync(() => EtcdKeys.ReadFolderAsync(connection, folder, cancellation))
                    .ConfigureAwait(false);
            }
        }

        async Task<IReadOnlyList<EtcdMember>> ListAsync(EtcdConnection connection) => EtcdMemberList.Of(
            await connection.MembersAsync(linearizable: false, cancellation).ConfigureAwait(false),
            [.. _members.Select(target => target.Node)],
            member).Members;
    }

    /// <summary>The error for a name that no node with role etcd has.</summary>
    /// <error>The topology has no node with this name and the role etcd.</error>
    public DrException EtcdMemberNotInTopology(string member) => DrException.Of(
        DrErrorKind.NotFound,
        null,
        $"Looking for the etcd member {member}",
        "the topology has no node with that name and the role etcd",
        $"It has: {string.Join(", ", _members.Select(target => target.Name))}.");

    /// <summary>Lists the members as one of them has them.</summary>
    /// <param name="member">The member to ask, by its name.</param>
    /// <exception cref="DrException">Those of a connection to the member.</exception>
    public async Task<IReadOnlyList<EtcdMemberEntry>> ListMembersAsync(string member, CancellationToken cancellation)
    {
        using var connection = await EtcdConnection.ToAsync(Find(member), cancellation).ConfigureAwait(false);
        var members = await connection.MembersAsync(linearizable: false, cancellation).ConfigureAwait(false);
        return [.. members.Select(entry => new EtcdMemberEntry(entry.Name, [.. entry.ClientURLs]))];
    }

    /// <summary>Logs in to a member, and verifies that the user has the role root, which snapshots need.</summary>
    /// <exception cref="DrException">
    /// <c>EtcdPasswordWrong</c>, <c>EtcdPermissionDenied</c>, and those of a connection to the member.
    /// </exception>
    internal Task TryLoginAsync(string member, CancellationToken cancellation) =>
        WithAsync(member, connection => EtcdUsers.ListAsync(connection, cancellation), cancellation);

    /// <summary>A member's own TLS settings; null where the topology's count.</summary>
    /// <exception cref="DrException">Those of <see cref="EtcdTarget.CompleteAsync"/>.</exception>
    internal async Task<EtcdListener?> ListenerAsync(string member, CancellationToken cancellation) =>
        (await Find(member).CompleteAsync(cancellation).ConfigureAwait(false)).Listener;

    /// <summary>Logs in to one member, and runs work on the connection.</summary>
    /// <exception cref="DrException">Those of a connection to the member.</exception>
    internal async Task<T> WithAsync<T>(
        string member, Func<EtcdConnection, Task<T>> work, CancellationToken cancellation)
    {
        using var connection = await EtcdConnection.ToAsync(Find(member), cancellation).ConfigureAwait(false);
        await connection.LogInAsync(cancellation).ConfigureAwait(false);
        return await work(connection).ConfigureAwait(false);
    }

    /// <summary>
    /// Reads a key as one member has it, without a login, which would need a quorum. This works with a client
    /// certificate with CN=root, and without authentication.
    /// </summary>
    /// <returns>The value; null where there is no such key.</returns>
    /// <exception cref="DrException">Those of a connection to the member.</exception>
    internal async Task<string?> ReadAsItIsAsync(string member, string key, CancellationToken cancellation)
    {
        using var connection = await EtcdConnection.ToAsync(Find(member), cancellation).ConfigureAwait(false);
        return await EtcdKeys.ReadAsync(connection, key, linearizable: false, cancellation).ConfigureAwait(false);
    }

    /// <summary>Why a member does not permit a read without a login by password; null where it does.</summary>
    /// <exception cref="DrException">Those of a connection to the member, except its refusal.</exception>
    internal async Task<string?> AgainstReadingWithoutLoginAsync(string member, CancellationToken cancellation)
    {
        var target = Find(member) with { Settings = _settings with { User = null, Password = null } };
        using var connection = await EtcdConnection.ToAsync(target, cancellation).ConfigureAwait(false);
        try
        {
            await EtcdKeys.ReadAsync(connection, "/nothing", linearizable: false, cancellation).ConfigureAwait(false);
            return null;
        }
        catch (DrException refusal) when (refusal.Kind is DrErrorKind.Authentication or DrErrorKind.Permission)
        {
            return (refusal.InnerException as Grpc.Core.RpcException)?.Status.Detail ?? refusal.Finding;
        }
    }

    /// <summary>The password of the topology's user; null where the topology names none.</summary>
    /// <exception cref="DrException">Those of <see cref="SecretReader.Read"/>.</exception>
    internal Secret? Password(CancellationToken cancellation) =>
        _settings.Password is { } password ? _members[0].Secrets.Read(password, "etcd's password", cancellation) : null;

    /// <summary>The directory on this machine for snapshots.</summary>
    /// <param name="chosen">The caller's own choice, as an absolute path; null for the topology's.</param>
    /// <exception cref="DrException"><c>SnapshotDirectoryUnset</c>, <c>SnapshotDirectoryMissing</c>.</exception>
    public string SnapshotDirectory(string? chosen)
    {
        var folder = chosen ?? _settings.SnapshotDirectory ?? throw SnapshotErrors.SnapshotDirectoryUnset();
        return Directory.Exists(folder) ? folder : throw SnapshotErrors.SnapshotDirectoryMissing(folder);
    }

    /// <summary>
    /// The newest snapshot with a readable revision in a directory of this machine; null where there is none.
    /// </summary>
    /// <exception cref="DrException"><c>SnapshotFileUnreadable</c>, for the directory.</exception>
    public EtcdSnapshotFile? NewestSnapshotIn(string folder) =>
        SnapshotsHere.List(folder, [.. _members.Select(member => member.Name)])
            .FirstOrDefault(file => file.Revision is not null);

    /// <summary>
    /// Chooses the member to take a snapshot from: the named one, or the best one (<see cref="SnapshotSourceChoice"/>).
    /// Where none is healthy, it is the one with the most of the raft log, if it has a quorum or the client certificate
    /// needs none.
    /// </summary>
    /// <param name="member">
    /// The member's name, or its endpoint's URL; null for the best one. The health of a named member is not checked.
    /// </param>
    /// <exception cref="DrException">
    /// <c>EtcdHasNoHealthyMember</c>; or the failure, where all members refuse access for the same reason; those of
    /// <see cref="LookAsync"/>.
    /// </exception>
    public async Task<EtcdSnapshotSource> ChooseSnapshotSourceAsync(string? member, CancellationToken cancellation)
    {
        if (member is not null)
        {
            return new EtcdSnapshotSource(Find(member), []);
        }

        var survey = await SurveyAsync(cancellation).ConfigureAwait(false);
        var source = survey.Best ?? survey.Freshest;
        if (source is null
            || (source.Latency is null && !await IsRootAsync(source.Name, cancellation).ConfigureAwait(false)))
        {
            throw survey.NoMember(
                "Choosing the etcd member to take the snapshot from",
                "Without a quorum, a member gives a snapshot only to a client certificate with CN=root: name one in "
                + "etcd.certFile.");
        }

        return new EtcdSnapshotSource(Find(source.Name), [.. Notes(survey, source)]);
    }

    private static IEnumerable<string> Notes(EtcdSurvey survey, EtcdEndpoint source)
    {
        var alarms = survey.Endpoints.GroupBy(one => string.Join(", ", one.Alarms), one => one.Name);
        foreach (var same in alarms.Where(same => same.Key.Length > 0))
        {
            var verb = same.Count() == 1 ? "has" : "have";
            yield return $"{string.Join(", ", same)} {verb} raised the alarm {same.Key}.";
        }

        if (source.Latency is null)
        {
            yield return $"etcd has no quorum: the snapshot is {source.Name}'s data, which may lack the last writes.";
        }
    }

    private async Task<EtcdSurvey> SurveyAsync(CancellationToken cancellation) => new(
        await Task.WhenAll(_members.Select(member => ViewAsync(member.Name, _patroniFolder, cancellation)))
            .ConfigureAwait(false));

    private async Task<bool> IsRootAsync(string member, CancellationToken cancellation)
    {
        using var connection = await EtcdConnection.ToAsync(Find(member), cancellation).ConfigureAwait(false);
        return connection.IsRootByCertificate;
    }

    private EtcdTarget Find(string member) =>
        _members.Find(target => string.Equals(target.Name, member, StringComparison.OrdinalIgnoreCase)
            || (Uri.TryCreate(member, UriKind.Absolute, out var url) && url.Authority == target.Endpoint.Authority))
        ?? throw EtcdMemberNotInTopology(member);
}
