using ZabbixDR.Engine.Etcd;
using ZabbixDR.Engine.Recovery.Steps.Etcd;

namespace ZabbixDR.Engine.Recovery.EtcdRestore.Steps;

/// <summary>Verifies the rights of etcd's users and roles.</summary>
internal sealed record VerifyEtcdGrants : RunStep
{
    public required string Member { get; init; }
    public required IReadOnlyList<string> Grants { get; init; }

    private string Asked => RunNodes.EtcdMember(Member);

    public static VerifyEtcdGrants Plan(string member, IEnumerable<string> grants) => new()
    {
        Id = "verify-grants",
        What = "Verify the permissions of etcd's users and roles",
        Why = "They are all that a fresh cluster inherits from the old one, besides Patroni's configuration.",
        Commands = ["(etcd) user list, user get, role list, role get"],
        Idempotent = true,
        Proof = $"They are: {string.Join("; ", grants.DefaultIfEmpty("none"))}.",
        Undo = "Nothing to undo: the step only reads.",
        TimeLimit = TimeSpan.FromMinutes(1),
        Member = member,
        Grants = [.. grants],
    };

    public override IEnumerable<string?> OtherNodes() => [Member];

    public override async Task<StepState> LookAsync(CancellationToken cancellation)
    {
        var (_, found) = await Deployment.Etcd
            .WithAsync(Asked, connection => EtcdUsers.ReadGrantsAsync(connection, cancellation), cancellation)
            .ConfigureAwait(false);
        return new StepState(found.SequenceEqual(Grants), string.Join("; ", found.DefaultIfEmpty("no users")));
    }

    public override async Task DoAsync(IProgress<OperationMessage>? messages, CancellationToken cancellation)
    {
        if (await LookAsync(cancellation).ConfigureAwait(false) is { IsDone: false } other)
        {
            throw EtcdFreshErrors.EtcdGrantsDiffer(Asked, other.Detail, string.Join("; ", Grants));
        }
    }
}
