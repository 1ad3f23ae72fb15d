using System.Security.Cryptography;
using ZabbixDR.Engine.Files;

namespace ZabbixDR.Engine.Checks.Readiness.Etcd;

/// <summary>
/// The CA certificate of etcd passes strict verification. Otherwise Patroni cannot reach etcd once it has both Python
/// 3.13 and urllib3 2.4, as after an upgrade of the operating system.
/// </summary>
internal sealed class EtcdAuthority : Check<IReadOnlyList<AuthorityFile>>
{
    private const string Expected = "a CA certificate that conforms to RFC 5280";

    // Patroni reaches etcd through urllib3, which builds its own TLS context (create_urllib3_context in util/ssl_.py).
    // So Python 3.13 alone, as in Debian 13 with urllib3 2.3, still accepts the certificate.
    private const string Risk = "Patroni rejects it once it runs with both Python 3.13 and urllib3 2.4, or later ones";
    private const string Remedy = "Reissue the CA certificate with the same key, and with "
        + "keyUsage=critical,keyCertSign,cRLSign, basicConstraints=critical,CA:TRUE and subjectKeyIdentifier=hash. "
        + "Then copy it to all nodes.";

    public override string Id => "etcd.authority";

    public override string Title => "Newer versions of Python accept the CA certificate of etcd";

    public override string Tries =>
        "Applies Python's strict rules to etcd.caFile, or else to the CA file of each member.";

    public override string? NotApplicable(DrTopology topology) => Sections.MissingEtcd(topology)
        ?? (topology.Etcd is { CaFile: null, Via: AccessRoute.Direct } ? Sections.Missing("etcd.caFile") : null);

    public override StateParts Parts => StateParts.Etcd;

    public override IEnumerable<DrCheck> Evaluate(
        DeploymentState state, IReadOnlyList<AuthorityFile> facts, CheckThresholds limits)
    {
        const string Correct = "Correct the file, or etcd.caFile in the topology file.";
        var unknown = state.Topology.Etcd!.CaFile is null ? Unexamined.EtcdMembers(state, Expected) : [];
        return facts.Select(file => file.Unreadable is { } reason
                ? Verdict.Unknown(file.Node, $"{file.Path}: {reason}", Correct) with { Expected = Expected }
                : Evaluate(file.Path, file.Faults) with { Node = file.Node })
            .Concat(unknown).DefaultIfEmpty(Verdict.Skipped(null, "neither the topology nor etcd names a CA"));
    }

    protected override async Task<IReadOnlyList<AuthorityFile>> ReadAsync(
        CheckContext context, DeploymentState state, CancellationToken cancellation)
    {
        if (state.Topology.Etcd!.CaFile is { } file)
        {
            return [Read(null, file, () => PemFiles.StrictFaults(file))];
        }

        var members = await context.ReadEachAsync(context.AnsweringEtcdMembers(state), OfMemberAsync, cancellation)
            .ConfigureAwait(false);
        return [.. members.SelectMany(one => one.Value ?? [new(one.Node, "its CA file", [], one.Failure!.Finding)])];

        async Task<AuthorityFile[]> OfMemberAsync(INode node, CancellationToken stop)
        {
            var listener = await context.Deployment.Etcd.ListenerAsync(node.Name, stop).ConfigureAwait(false);
            return listener?.Authority is { } text
                ? [Read(node.Name, $"{listener.Files.CaFile}", () => PemFiles.StrictFaults(PemFiles.AllIn(text)))]
                : [];
        }
    }

    internal static DrCheck Evaluate(string file, IReadOnlyList<string> faults)
    {
        var actual = string.Join("; ", faults);
        return faults.Count == 0
            ? Verdict.Pass(null, Expected, file)
            : Verdict.Warn(null, Expected, actual, $"{file}: {actual}. {Risk}", Remedy);
    }

    private static AuthorityFile Read(string? node, string file, Func<IReadOnlyList<string>> faults)
    {
        try
        {
            return new AuthorityFile(node, file, faults(), null);
        }
        catch (Exception error) when (error is IOException or UnauthorizedAccessException or CryptographicException)
        {
            return new AuthorityFile(node, file, [], error.Message);
        }
    }
}

/// <summary>A CA file on a node or on this machine, with its faults, or with the reason why it is unreadable.</summary>
internal sealed record AuthorityFile(string? Node, string Path, IReadOnlyList<string> Faults, string? Unreadable);
