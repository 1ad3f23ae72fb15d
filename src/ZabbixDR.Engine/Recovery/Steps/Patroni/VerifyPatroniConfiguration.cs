using ZabbixDR.Engine.Patroni.Config;
using ZabbixDR.Engine.Recovery.Steps.Etcd;

namespace ZabbixDR.Engine.Recovery.Steps.Patroni;

/// <summary>Verifies that Patroni's dynamic configuration has survived the recovery.</summary>
internal sealed record VerifyPatroniConfiguration : RunStep
{
    public required string Member { get; init; }
    public required string Configuration { get; init; }

    private string Asked => RunNodes.EtcdMember(Member);

    public static VerifyPatroniConfiguration Plan(string member, string key, ConfigurationToKeep configuration) => new()
    {
        Id = "verify-configuration",
        What = "Verify that Patroni's dynamic configuration is unchanged",
        Why = "Patroni reads it from etcd only, and must not have replaced it with the bootstrap settings.",
        Commands = [$"(etcd) read {key}"],
        Idempotent = true,
        Proof = $"The settings are the same as in {configuration.Source}.",
        Undo = "Nothing to undo: the step only reads.",
        TimeLimit = TimeSpan.FromMinutes(1),
        Member = member,
        Configuration = configuration.Digest,
    };

    public override IEnumerable<string?> OtherNodes() => [Member];

    public override async Task<StepState> LookAsync(CancellationToken cancellation)
    {
        var found = await ConfigurationToKeep.ReadAsync(Deployment, Asked, cancellation).ConfigureAwait(false);
        return found is not null
            && DynamicConfiguration.Normalize(found) is { } normal
            && DynamicConfiguration.Digest(normal) == Configuration
                ? StepState.Done("it is unchanged")
                : StepState.NotDone("it is missing or has changed");
    }

    public override async Task DoAsync(IProgress<OperationMessage>? messages, CancellationToken cancellation)
    {
        if (await LookAsync(cancellation).ConfigureAwait(false) is { IsDone: false } other)
        {
            throw EtcdFreshErrors.PatroniConfigurationDiffers(ConfigurationToKeep.Key(Deployment), other.Detail);
        }
    }
}
