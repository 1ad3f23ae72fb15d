using ZabbixDR.Engine.Observation;

namespace ZabbixDR.Engine.Checks.Readiness;

/// <summary>The archives of the configuration files are encrypted and protected against changes.</summary>
internal sealed class ConfigurationProtection : Check<DrConfigurationBackup?>
{
    private const string Expected = "encrypted";

    public override string Id => "configuration.protection";

    public override string Title => "Configuration archives are encrypted and protected against changes";

    public override string Tries => "Opens the newest archive on the management host with the key from the topology.";

    public override string? NotApplicable(DrTopology topology) =>
        topology.Configuration is null ? Sections.Missing("configuration") : null;

    public override StateParts Parts => StateParts.None;

    public override IEnumerable<DrCheck> Evaluate(
        DeploymentState state, DrConfigurationBackup? facts, CheckThresholds limits)
    {
        if (state.Topology.Configuration!.Key is null)
        {
            return [Warn(LayoutAdvice.Of(state.Topology))];
        }

        const string Remedy = "Run Backup-DrConfiguration, and delete the archives that are not encrypted.";
        return facts switch
        {
            null => [Verdict.Skipped(null, "there is no archive: see configuration.age")],
            { IsEncrypted: true } => [Verdict.Pass(null, Expected, Expected)],
            _ => [Verdict.Warn(null, Expected, "not encrypted", $"{facts.Path} was written without the key", Remedy)],
        };
    }

    protected override async Task<DrConfigurationBackup?> ReadAsync(
        CheckContext context, DeploymentState state, CancellationToken cancellation)
    {
        var archives = context.Deployment.Configuration;
        return state.Topology.Configuration!.Key is null
            ? null
            : await archives.FindNewestAsync(archives.Directory(), cancellation).ConfigureAwait(false);
    }

    private static DrCheck Warn(LayoutAdvice advice) => Verdict.Warn(
        null,
        Expected,
        "not encrypted",
        "anyone who can read an archive gets the private keys of all nodes, and a change to an archive goes undetected",
        $"Generate a key with openssl rand -hex 32, keep a copy {advice.KeyCopy}, and set configuration.key in the"
        + " topology file.");
}
