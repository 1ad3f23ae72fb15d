using ZabbixDR.Engine.Patroni.Config;
using ZabbixDR.Engine.Recovery.Steps.Patroni;
using ZabbixDR.Engine.Runs.Journals;

namespace ZabbixDR.Engine.Recovery.PointInTime.Steps;

/// <summary>
/// Saves Patroni's dynamic configuration. The copy in the data directory will be as old as the backup.
/// </summary>
internal sealed record SavePatroniConfiguration : NodeStep
{
    private static readonly FileAttributesOnNode s_secret =
        new("root", "root", UnixFileMode.UserRead | UnixFileMode.UserWrite);

    public required string Member { get; init; }
    public required string Configuration { get; init; }
    public required string File { get; init; }

    /// <summary>The other servers. Their copy counts if neither etcd nor the node has the configuration.</summary>
    public IReadOnlyList<string> Others { get; init; } = [];

    private string Asked => RunNodes.EtcdMember(Member);

    /// <param name="member">The etcd member to read from.</param>
    /// <param name="key">The configuration's key in etcd.</param>
    /// <param name="configuration">The configuration, as it was found.</param>
    public static SavePatroniConfiguration Plan(
        INode node, string member, string key, ConfigurationToKeep configuration, string run)
    {
        var file = $"{RunJournals.NodeFolder}/{run}.configuration.json";
        return new SavePatroniConfiguration
        {
            Id = "save-configuration",
            Node = node.Name,
            What = $"Save Patroni's dynamic configuration in {file}",
            Why = "If etcd has lost the key, the run puts it back from this file. Otherwise "
                + "Patroni would use the restored patroni.dynamic.json, which is as old as the backup.",
            Commands = [$"(etcd) read {key}", $"(write) {file}"],
            Preparatory = true,
            Idempotent = true,
            Proof = "The file has the settings that were found.",
            Undo = "The file can be left in place.",
            TimeLimit = TimeSpan.FromMinutes(1),
            Member = member,
            Configuration = configuration.Digest,
            File = file,
        };
    }

    public override IEnumerable<string?> OtherNodes() => [Member, .. Others];

    public override async Task<StepState> LookAsync(CancellationToken cancellation)
    {
        var text = await NodeFiles.ReadTextAsync(Seen, File, cancellation).ConfigureAwait(false);
        return text is not null
            && DynamicConfiguration.Normalize(text) is { } kept
            && DynamicConfiguration.Digest(kept) == Configuration
                ? StepState.Done($"{File} has the configuration")
                : StepState.NotDone($"{File} lacks the configuration, or it was changed since the plan was made");
    }

    public override async Task DoAsync(IProgress<OperationMessage>? messages, CancellationToken cancellation)
    {
        var servers = Others.Select(RunNodes.Observe).Prepend(Seen);
        var now = await LastConfiguration.FindAsync(Deployment, Asked, servers, cancellation).ConfigureAwait(false);
        if (now is not null)
        {
            await NodeFiles.WriteAsync(Changed, File, Encoding.UTF8.GetBytes(now.Json), s_secret, cancellation)
                .ConfigureAwait(false);
        }
    }
}
