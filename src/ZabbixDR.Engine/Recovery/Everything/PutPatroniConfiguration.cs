using ZabbixDR.Engine.Configuration.Addresses;
using ZabbixDR.Engine.Etcd.Snapshots;
using ZabbixDR.Engine.Patroni;
using ZabbixDR.Engine.Recovery.Steps.Patroni;

namespace ZabbixDR.Engine.Recovery.Everything;

/// <summary>
/// Writes Patroni's dynamic configuration from a snapshot into the new etcd cluster. Patroni prefers it to the copy in
/// the restored data directory (patroni/__main__.py). The plan has only its digest: it may hold a secret.
/// </summary>
internal sealed record PutPatroniConfiguration : RunStep
{
    public required string Member { get; init; }

    public required string Snapshot { get; init; }

    public required string Configuration { get; init; }

    /// <summary>The addresses to replace in it; null if none has changed.</summary>
    public AddressChange? Change { get; init; }

    private string Asked => RunNodes.EtcdMember(Member);

    public static PutPatroniConfiguration Plan(string member, string key, ConfigurationToKeep settings) => new()
    {
        Id = "put-configuration",
        What = $"Load Patroni's dynamic configuration from {Path.GetFileName(settings.Source)} into etcd",
        Why = "The snapshot is newer than the backup set, whose settings Patroni would use otherwise.",
        Commands = [$"(etcd) put {key}"],
        Idempotent = true,
        Proof = "The key exists.",
        Undo = $"etcdctl del {key}",
        TimeLimit = TimeSpan.FromMinutes(5),
        Member = member,
        Snapshot = settings.Source,
        Configuration = settings.Digest,
    };

    public PutPatroniConfiguration With(AddressChange change, ConfigurationToKeep settings) =>
        change.Moves.Count == 0 ? this : this with
        {
            Commands =
                [.. Commands, .. change.Describe(AddressesInJson.DynamicFile, AddressesInJson.LinesOf(settings.Json))],
            Change = change,
        };

    public override IEnumerable<string?> OtherNodes() => [Member];

    // The cluster is new, so another value is a later change of the administrator's.
    public override async Task<StepState> LookAsync(CancellationToken cancellation) =>
        await ConfigurationToKeep.ReadAsync(Deployment, Asked, cancellation).ConfigureAwait(false) is null
            ? StepState.NotDone("etcd has no Patroni configuration")
            : StepState.Done("etcd has the configuration");

    public override async Task DoAsync(IProgress<OperationMessage>? messages, CancellationToken cancellation)
    {
        var content = await SnapshotFile.CheckAsync(Snapshot, cancellation).ConfigureAwait(false);
        var settings = LastSnapshot.SettingsIn(content, DcsKeys.Folder(Deployment.Patroni.Settings));
        if (settings?.Digest != Configuration)
        {
            throw SnapshotReplaced();
        }

        var json = Change?.ApplyToJson(settings.Json) ?? settings.Json;
        await ConfigurationToKeep.WriteAsync(Deployment, Asked, json, cancellation).ConfigureAwait(false);
    }

    /// <error>The etcd snapshot is not the file that the run was planned with.</error>
    private DrException SnapshotReplaced() => DrException.Of(
        DrErrorKind.Precondition,
        null,
        $"Reading Patroni's configuration in {Snapshot}",
        "it is not the one for which the run was planned",
        "Put that snapshot there, on the management host, and continue with Resume-DrRun.");
}
