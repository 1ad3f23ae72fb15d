using ZabbixDR.Engine.Nodes.Secrets;
using ZabbixDR.Engine.Observation;
using ZabbixDR.Engine.Recovery.Steps.Etcd;
using ZabbixDR.Engine.Recovery.Steps.Patroni;

namespace ZabbixDR.Engine.Recovery.EtcdRestore.Steps;

/// <summary>
/// Makes the first data of a fresh cluster, as a snapshot: users, roles, passwords, and two keys of Patroni. A
/// temporary etcd makes it. Only root and the owner of the data can reach that one, on a socket in the owner's folder.
/// So the new cluster never runs without authentication.
/// </summary>
internal sealed record MakeSeed : NodeStep
{
    private const string Script =
        """
        set -eu
        make=$1 work=$2; shift
        socket=$(mktemp -d /run/zabbixdr.XXXXXXXX)
        trap 'remove "$socket"' EXIT
        owner_of "${work%/*}"
        chown -- "$owner" "$socket"
        as_owner "${work%/*}" sh -c "$make" zabbixdr "$socket" "$@"
        """;

    // The owner of the data directory runs it. If there is a snapshot, the script restores it and deletes all keys:
    // etcd neither reveals password hashes nor accepts them. The configuration may contain secrets, so it is passed
    // like the passwords, and not as an argument. etcdctl itself gives root its role. The script waits for an answer
    // that needs consensus, and a login if the snapshot has users: `endpoint health` reports "user name is empty" as
    // unhealthy.
    private static readonly string s_makeScript = NodeScript.Read("make-seed.sh");
    private static readonly TimeSpan s_least = TimeSpan.FromMinutes(10);

    public required string Copy { get; init; }
    public required string Work { get; init; }
    public required string Data { get; init; }
    public required string Owner { get; init; }
    public required string Snapshot { get; init; }
    public required string Sha256 { get; init; }
    public required IReadOnlyList<string> Restore { get; init; }
    public required string Folder { get; init; }
    public required string Identifier { get; init; }
    public required string Configuration { get; init; }
    public required string User { get; init; }
    public required string Patroni { get; init; }
    public required string PatroniFile { get; init; }
    public required string First { get; init; }
    public required string Etcd { get; init; }
    public required string Etcdctl { get; init; }
    public required long Patience { get; init; }

    /// <param name="member">The member where it is made. If there is a snapshot, its copy is there by then.</param>
    /// <param name="seed">The content.</param>
    /// <param name="first">The server that will be the primary.</param>
    /// <param name="etcd">The path of etcd there.</param>
    /// <param name="etcdctl">The path of etcdctl there.</param>
    public static MakeSeed Plan(MemberToRestore member, FreshSeed seed, INode first, string etcd, string etcdctl)
    {
        var source = seed.Source;
        string[] restore = source is null ? [] : RestoreCommand(member, source);
        var users = source is null
            ? "the users that the topology and Patroni name"
            : "users, roles and passwords of the snapshot, none of its keys";
        return new MakeSeed
        {
            Id = "make-seed",
            Node = member.Node.Name,
            What = $"Create the new cluster's initial data as {member.CopyPath}: "
                + $"{users}, and Patroni's keys initialize and config",
            Why = "It is created by a temporary etcd that only root and its own user can reach. "
                + "So the new cluster requires a login from the start. "
                + "Patroni's configuration stays the same. Patroni writes its other keys again.",
            Commands = [.. Describe(member, seed, restore, etcd)],
            Preparatory = true,
            Idempotent = true,
            Proof = source is null
                ? $"{member.CopyPath} exists. It is complete once it exists."
                : $"{member.CopyPath} exists, and is not the snapshot any more. It is replaced as a whole, at the end.",
            Undo = "The run deletes the file at the end. It is also safe to keep.",
            TimeLimit = s_least + TimeSpan.FromSeconds((source?.Size ?? 0) >> 20),
            Copy = member.CopyPath,
            Work = member.NewPath,
            Data = member.Config.DataDirectory,
            Owner = member.Config.User,
            Snapshot = source?.Path ?? "",
            Sha256 = source?.Sha256 ?? "",
            Restore = [.. restore],
            Folder = seed.Folder,
            Identifier = seed.SystemIdentifier,
            Configuration = seed.Configuration.Digest,
            User = seed.User ?? "",
            Patroni = seed.PatroniUser ?? "",
            PatroniFile = seed.PatroniFile,
            First = first.Name,
            Etcd = etcd,
            Etcdctl = etcdctl,
            Patience = PatienceFor(source?.Size ?? 0),
        };
    }

    public override IEnumerable<string?> OtherNodes() => [First];

    public override async Task<StepState> LookAsync(CancellationToken cancellation)
    {
        if (await NodeFiles.StatAsync(Seen, Copy, cancellation).ConfigureAwait(false) is not { } file)
        {
            return StepState.NotDone($"{Copy} does not exist");
        }

        var isSnapshot = Sha256.Length > 0
            && await NodeFiles.Sha256Async(Seen, Copy, TimeLimit, cancellation).ConfigureAwait(false) == Sha256;
        return isSnapshot
            ? StepState.NotDone($"{Copy} is still the snapshot")
            : StepState.Done(ByteSize.ToText(file.Size));
    }

    public override async Task DoAsync(IProgress<OperationMessage>? messages, CancellationToken cancellation)
    {
        await MakeDirectoryAsync(Data, Owner, cancellation).ConfigureAwait(false);
        var configuration = await ConfigurationAsync(cancellation).ConfigureAwait(false);
        var secrets = new Dictionary<string, Secret> { ["ZABBIXDR_CONFIGURATION"] = new(configuration) };
        if (User.Length > 0)
        {
            secrets["ZABBIXDR_PASSWORD"] = Deployment.Etcd.Password(cancellation)!;
        }

        if (Patroni.Length > 0)
        {
            secrets["ZABBIXDR_PATRONI_PASSWORD"] = await PatroniPasswordAsync(cancellation).ConfigureAwait(false);
        }

        var patience = Patience.ToString(CultureInfo.InvariantCulture);
        string[] arguments = [Work, Copy, Folder, Identifier, User, Patroni, Etcd, Etcdctl, patience, .. Restore];
        var command = AsOwner.Script(Script, [s_makeScript, .. arguments]) with
        {
            Environment = secrets,
            TimeLimit = TimeLimit,
            Title = What,
        };
        await Changed.RunAsync(command, cancellation).ConfigureAwait(false);
    }

    // The configuration may change until Patroni is frozen. The plan that the user has seen is then outdated.
    private async Task<string> ConfigurationAsync(CancellationToken cancellation)
    {
        var state = await ReadDeployment.ForChangeAsync(Deployment, StateParts.Etcd, cancellation)
            .ConfigureAwait(false);
        var healthy = state.HealthyEtcdMember();
        var first = Deployment.Nodes.Get(First);
        Func<Task<EtcdSnapshotCheck>>? snapshot = Snapshot.Length > 0 ? ReadSnapshotAsync : null;
        var found = await ConfigurationToKeep.FindAsync(Deployment, healthy, first, snapshot, cancellation)
            .ConfigureAwait(false);
        return found is not null && found.Digest == Configuration
            ? found.Json
            : throw EtcdFreshErrors.PatroniConfigurationChanged(found);

        async Task<EtcdSnapshotCheck> ReadSnapshotAsync() =>
            (await SnapshotToRestore.CheckAsync(Snapshot, force: true, cancellation).ConfigureAwait(false)).Content;
    }

    private async Task<Secret> PatroniPasswordAsync(CancellationToken cancellation)
    {
        var node = Deployment.Nodes.Get(First);
        var patroni = await Deployment.SettingsOf(node, cancellation).PatroniAsync().ConfigureAwait(false);
        return patroni?.EtcdPassword() ?? throw EtcdFreshErrors.PatroniPasswordMissing(node.Name, PatroniFile);
    }

    // The number of attempts, each of a second or more. etcd reads its database once when it starts: here at 16 MB per
    // second.
    private static long PatienceFor(long size) => 60 + (size >> 24);

    private static IEnumerable<string> Describe(MemberToRestore member, FreshSeed seed, string[] restore, string etcd)
    {
        if (seed.Source is not null)
        {
            yield return ShellQuoting.Quote(restore);
        }

        yield return $"{etcd} --data-dir {member.NewPath}/data "
            + "--listen-client-urls unix://… (for the time of this step)";
        if (seed.Source is not null)
        {
            yield return "etcdctl del '' --from-key=true";
        }

        yield return $"etcdctl put {seed.Folder}/initialize {seed.SystemIdentifier}";
        yield return $"etcdctl put {seed.Folder}/config  (from {seed.Configuration.Source})";
        foreach (var command in seed.Source is null ? DescribeUsers(seed) : [])
        {
            yield return command;
        }

        if (seed is { Source: not null, PatroniUser: { } renewed })
        {
            yield return $"etcdctl user passwd {renewed}  (password of {seed.PatroniFile}, by standard input)";
        }

        yield return "etcdctl compact, defrag";
        yield return $"etcdctl snapshot save {member.CopyPath}";
    }

    private static IEnumerable<string> DescribeUsers(FreshSeed seed)
    {
        if (seed.User is not null)
        {
            yield return $"etcdctl user add {seed.User}  (password of the topology, by standard input)";
        }

        if (seed.PatroniUser is { } patroni)
        {
            yield return $"etcdctl user add {patroni}  (password of {seed.PatroniFile}, by standard input)";
            yield return $"etcdctl role grant-permission --prefix=true {patroni} readwrite {seed.Folder}/";
        }

        if (seed.User is not null)
        {
            yield return "etcdctl auth enable";
        }
    }

    private static string[] RestoreCommand(MemberToRestore member, SnapshotToRestore snapshot) =>
    [
        member.Tool, "snapshot", "restore", member.CopyPath,
        "--name", "seed",
        "--data-dir", $"{member.NewPath}/data",
        "--initial-cluster", "seed=http://localhost:1",
        "--initial-advertise-peer-urls", "http://localhost:1",
        .. snapshot.HasChecksum ? Array.Empty<string>() : ["--skip-hash-check"],
    ];
}
