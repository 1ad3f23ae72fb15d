using System.Text.Json.Nodes;
using ZabbixDR.Engine.Etcd;
using ZabbixDR.Engine.Patroni;
using ZabbixDR.Engine.Recovery.EtcdQuorum;
using ZabbixDR.Engine.Runs;

namespace ZabbixDR.Engine.Recovery.Failover;

/// <summary>Turns a mode of Patroni off that would keep the service down after the failover.</summary>
internal sealed record TurnPatroniModeOff : NodeStep
{
    private const string Strict = "synchronous_mode_strict";

    /// <summary>The key in the dynamic configuration.</summary>
    public required string Setting { get; init; }

    public required string Voter { get; init; }

    public static TurnPatroniModeOff Resume(SurvivingServer server, string voter) => Plan(server, voter, "pause") with
    {
        Id = "resume-patroni",
        What = "Resume the paused cluster",
        Why = "A paused Patroni promotes no server.",
        Undo = "Run Suspend-PatroniCluster.",
    };

    public static TurnPatroniModeOff AcceptCommits(SurvivingServer server, string voter) => Plan(server, voter, Strict);

    public override Task<StepState> LookAsync(CancellationToken cancellation) => Deployment.Etcd.WithAsync(
        Voter,
        async etcd =>
        {
            var key = ConfigurationToKeep.Key(Deployment);
            var json = await EtcdKeys.ReadAsync(etcd, key, linearizable: true, cancellation).ConfigureAwait(false);
            var isOn = PatroniWords.IsTrue(PatroniJson.Object(json ?? "{}")?[Setting]?.ToString());
            return new StepState(!isOn, $"{Setting} is {(isOn ? "on" : "off")}");
        },
        cancellation);

    public override async Task DoAsync(IProgress<OperationMessage>? messages, CancellationToken cancellation)
    {
        await new PatroniLogins(Deployment, RunNodes, Voter, messages).RenewAsync([Node!], cancellation)
            .ConfigureAwait(false);
        var patroni = await RunNodes.ChangePatroniAsync(Node!, cancellation).ConfigureAwait(false);
        await patroni.PatchConfigurationAsync(new JsonObject { [Setting] = null }, cancellation).ConfigureAwait(false);
        messages?.Report(new OperationMessage(IsWarning: true, $"{Setting} is off now. To go back: {Undo}"));
    }

    private static TurnPatroniModeOff Plan(SurvivingServer server, string voter, string setting) => new()
    {
        Id = "accept-commits",
        Node = server.Node.Name,
        What = $"Turn {Strict} off if it is on",
        Why = "No standby is left, so the primary would accept no commit. Until one is back, commits have one copy.",
        Commands = [$"(Patroni) PATCH /config {{\"{setting}\": null}}"],
        Idempotent = true,
        Proof = $"Patroni's dynamic configuration in etcd has {setting} off.",
        Undo = "Run Set-PatroniConfiguration -SynchronousModeStrict once a standby is back.",
        TimeLimit = TimeSpan.FromMinutes(5),
        Setting = setting,
        Voter = voter,
    };
}
