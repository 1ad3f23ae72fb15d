using System.Text.Json.Nodes;
using ZabbixDR.Engine.Patroni;
using ZabbixDR.Engine.Patroni.Config;

namespace ZabbixDR.Engine.Cluster;

/// <summary>Changes Patroni's dynamic configuration: writes only what differs, and reads it back.</summary>
public sealed class ConfigurePatroni
{
    // For the write to the DCS and for reading it back.
    private static readonly TimeSpan s_limit = TimeSpan.FromMinutes(2);

    // A member reports a pending restart in the loop after its reload.
    private static readonly TimeSpan s_settling = TimeSpan.FromSeconds(1);
    private readonly DeploymentSession _deployment;
    private readonly PatroniConfigurationView _found;
    private readonly JsonObject _desired;
    private readonly PatroniPatch _patch;

    private ConfigurePatroni(DeploymentSession deployment, PatroniConfigurationView found, JsonObject desired)
    {
        _deployment = deployment;
        _found = found;
        _desired = desired;
        _patch = PatroniPatch.Between(found.Document, desired);
    }

    /// <summary>The changes, one setting a line; empty where the configuration already has them all.</summary>
    public IReadOnlyList<string> Changes => _patch.Lines;

    /// <summary>The settings that stay in the configuration, but lose their effect.</summary>
    public IEnumerable<string> Warnings =>
        new RecoverySettings(_found.Document, null).IgnoredBy(new(_patch.Result, null)).Select(setting =>
            $"Patroni then ignores {setting}: a recovery setting in postgresql.parameters replaces the whole of "
            + "recovery_conf. Keep all of them in one of the two sections.");

    /// <summary>The configuration before the change.</summary>
    public PatroniConfiguration Found => _found.Configuration;

    /// <summary>Compares the desired settings with the current configuration. Changes nothing.</summary>
    /// <param name="desired">The desired settings, as Patroni's document has them; null removes a key.</param>
    /// <exception cref="DrException"><c>PatroniConfigurationUnfit</c>, <c>PatroniConfigurationUnread</c>.</exception>
    public static async Task<ConfigurePatroni> PrepareAsync(
        DeploymentSession deployment, JsonObject desired, CancellationToken cancellation)
    {
        // Patroni answers /config with what it read last, so it may miss a recent edit. A request for /cluster makes it
        // read the DCS. Without the DCS the last read is all there is, and a write fails with its own error.
        await DrException.TryAsync(() => deployment.Patroni.GetClusterAsync(cancellation)).ConfigureAwait(false);
        var found = await deployment.Patroni.GetConfigurationAsync(cancellation).ConfigureAwait(false);
        var change = new ConfigurePatroni(deployment, found, desired);
        PatroniRules.Require(change._patch.Result, desired);
        return change;
    }

    /// <summary>Writes what differs, and reads it back.</summary>
    /// <exception cref="DrException">
    /// Those of <see cref="PatroniChanges"/>; <c>PatroniConfigurationNotKept</c>; <c>RunHoldsNode</c>.
    /// </exception>
    public async Task<PatroniConfiguration> RunAsync(ChangePermit permit, CancellationToken cancellation)
    {
        var work = await PatroniWork.BeginAsync(_deployment, [_found.Node], permit, s_limit, cancellation)
            .ConfigureAwait(false);
        await using (work.ConfigureAwait(false))
        {
            await work.Changes.PatchConfigurationAsync(_patch.Patch, cancellation).ConfigureAwait(false);
            // Patroni answers /config with what its last loop read.
            var limit = (2 * Found.LoopWait) + TimeSpan.FromSeconds(5);
            var now = await Poll.Every(s_settling).For(limit).UntilAsync(
                () => _deployment.Patroni.GetConfigurationAsync(cancellation),
                read => PatroniPatch.IsIn(read.Document, _desired),
                cancellation).ConfigureAwait(false);
            return PatroniPatch.IsIn(now.Document, _desired)
                ? now.Configuration
                : throw PatroniConfigurationNotKept(PatroniPatch.Between(now.Document, _desired).Lines);
        }
    }

    /// <error>Patroni accepted a change, but the change is missing from its configuration.</error>
    private DrException PatroniConfigurationNotKept(IEnumerable<string> missing) => DrException.Of(
        DrErrorKind.Remote,
        _found.Node.Name,
        "Reading the dynamic configuration back",
        $"Patroni accepted the change, but it is missing from the configuration: {string.Join("; ", missing)}",
        "Another client may have changed the configuration meanwhile. Check Get-PatroniConfiguration.");
}
