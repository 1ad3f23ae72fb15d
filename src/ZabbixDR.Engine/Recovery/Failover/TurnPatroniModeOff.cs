using System.Text.Json.Nodes;
using ZabbixDR.Engine.Etcd;
using ZabbixDR.Engine.Patroni.Documents;
using ZabbixDR.Engine.Recovery.Steps.Patroni;
using ZabbixDR.Engine.Runs.Locks;

namespace ZabbixDR.Engine.Recovery.Failover;

/// <summary>Turns a mode of Patroni off that would keep the service down after the failover.</summary>
internal sealed record TurnPatroniModeOff : NodeStep
{
    private const string Strict = "synchronous_mode_strict";
    private const string NamesByHand = "postgresql.parameters.synchronous_standby_names";
    private const string NamesForPrimary = "postgresql.parameters_primary.synchronous_standby_names";

    // Without the key, it is 30 minutes.
    private const string SlotsTtl = "member_slots_ttl";

    /// <summary>The key in the dynamic configuration, with a dot after each key above it.</summary>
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

    public static TurnPatroniModeOff ForgetStandbys(SurvivingServer server, string voter) =>
        Plan(server, voter, NamesByHand) with
        {
            Id = "forget-standbys",
            What = "Remove synchronous_standby_names if it is set",
            Undo = "Set synchronous_standby_names again with Set-PatroniConfiguration once a standby is back.",
        };

    public static TurnPatroniModeOff ForgetStandbysOfPrimary(SurvivingServer server, string voter) =>
        Plan(server, voter, NamesForPrimary) with
        {
            Id = "forget-standbys-of-primary",
            What = "Remove synchronous_standby_names from parameters_primary",
            Undo = "Set it again with Set-PatroniConfiguration -Setting once a standby is back.",
        };

    // dcs/__init__.py, _get_members_slots.
    public static TurnPatroniModeOff AllowStandbys(SurvivingServer server, string voter) =>
        Plan(server, voter, SlotsTtl) with
        {
            Id = "allow-standbys",
            What = $"Set {SlotsTtl} to 0",
            Why = "Otherwise Patroni 4 creates no replication slots on a primary whose tags forbid promotion, "
                + "so no standby can stream.",
            Undo = $"Remove {SlotsTtl} with patronictl edit-config once the primary has no such tag.",
        };

    public override IEnumerable<string?> OtherNodes() => [Voter];

    public override Task<StepState> LookAsync(CancellationToken cancellation) => Deployment.Etcd.WithAsync(
        Voter,
        async etcd =>
        {
            var key = ConfigurationToKeep.Key(Deployment);
            var json = await EtcdKeys.ReadAsync(etcd, key, linearizable: true, cancellation).ConfigureAwait(false);
            var value = Setting.Split('.')
                .Aggregate<string, JsonNode?>(PatroniJson.Object(json ?? "{}"), (at, key) => (at as JsonObject)?[key]);
            var isOn = Setting switch
            {
                SlotsTtl => value?.ToString() != "0",
                NamesByHand or NamesForPrimary => value?.ToString() is [_, ..],
                _ => PatroniWords.IsTrue(value?.ToString()),
            };
            return new StepState(!isOn, $"{Setting} is {(isOn ? "on" : "off")}");
        },
        cancellation);

    public override async Task DoAsync(IProgress<OperationMessage>? messages, CancellationToken cancellation)
    {
        await new PatroniLogins(Deployment, RunNodes, Voter, messages).RenewAsync([Node!], cancellation)
            .ConfigureAwait(false);
        var patroni = await RunNodes.ChangePatroniAsync(Node!, cancellation).ConfigureAwait(false);
        await patroni.PatchConfigurationAsync(PatchOf(Setting), cancellation).ConfigureAwait(false);
    }

    public override IEnumerable<(string? Node, string Text)> ToDo() =>
        [(null, $"{Setting} is off now. To undo this: {Undo}")];

    private static JsonObject PatchOf(string setting) => setting.Split('.', 2) is [var key, var rest]
        ? new JsonObject { [key] = PatchOf(rest) }
        : new JsonObject { [setting] = setting == SlotsTtl ? 0 : null };

    private static TurnPatroniModeOff Plan(SurvivingServer server, string voter, string setting) => new()
    {
        Id = "accept-commits",
        Node = server.Node.Name,
        What = $"Turn {Strict} off if it is on",
        Why = "No standby is left, so the primary would accept no commit. "
            + "Until one is back, there is only one copy of each commit.",
        Commands = [$"(Patroni) PATCH /config {PatchOf(setting).ToJsonString()}"],
        Idempotent = true,
        Proof = $"Patroni's dynamic configuration in etcd has {setting} off.",
        Undo = "Run Set-PatroniConfiguration -SynchronousModeStrict once a standby is back.",
        TimeLimit = TimeSpan.FromMinutes(5),
        Setting = setting,
        Voter = voter,
    };
}
