using ZabbixDR.Engine.Configuration;
using ZabbixDR.Engine.Configuration.Archive;

namespace ZabbixDR.Engine.Checks.Readiness.Configuration;

/// <summary>The archives of the configuration files are encrypted and protected against changes.</summary>
internal sealed class ConfigurationProtection : Check<ConfigurationProtection.Facts?>
{
    private const string Expected = "encrypted";
    private const string Remove =
        "Get-DrConfigurationBackup | Where-Object -Not IsEncrypted | Remove-DrConfigurationBackup";

    public override string Id => "configuration.protection";

    public override string Title => "Configuration archives are encrypted and protected against changes";

    public override string Tries => "Opens the newest archive on the management host with the key from the topology, "
        + "and looks there for older archives that are not encrypted.";

    public override string? NotApplicable(DrTopology topology) => topology.Configuration switch
    {
        null => Sections.Missing("configuration"),
        { Key: null, AllowUnencrypted: true } => "configuration.allowUnencrypted is set",
        _ => null,
    };

    public override StateParts Parts => StateParts.None;

    public override IEnumerable<DrCheck> Evaluate(DeploymentState state, Facts? facts, CheckThresholds limits)
    {
        if (state.Topology.Configuration!.Key is null)
        {
            return [WithoutKey(LayoutAdvice.Of(state.Topology))];
        }

        const string Remedy = $"Run Backup-DrConfiguration, and then {Remove}.";
        return facts?.Newest switch
        {
            null => [Verdict.Skipped(null, "there is no archive: see configuration.age")],
            { IsEncrypted: true } when facts.Unencrypted > 0 => [OfOlder(facts.Unencrypted, state.Topology)],
            { IsEncrypted: true } => [Verdict.Pass(null, Expected, Expected)],
            { Path: var path } =>
                [Verdict.Warn(null, Expected, "not encrypted", $"{path} was written without the key", Remedy)],
        };
    }

    protected override async Task<Facts?> ReadAsync(
        CheckContext context, DeploymentState state, CancellationToken cancellation)
    {
        var archives = context.Deployment.Configuration;
        if (state.Topology.Configuration!.Key is null)
        {
            return null;
        }

        var newest = await archives.FindNewestAsync(archives.Directory(), cancellation).ConfigureAwait(false);
        var own = archives.Files(archives.Directory()).Where(file => archives.Names.OwnTimeOf(file.Name) is not null);
        return new(newest, own.Count(file => !ArchiveName.IsSealed(file.Name)));
    }

    private static DrCheck OfOlder(int count, DrTopology topology)
    {
        var kept = topology.PgBackRest?.Repositories.Any(one => one.KeepsBackups) is true
            ? " It leaves the archive that a kept backup needs. Protect that file, and accept this finding in the "
                + "topology until you remove the backup."
            : "";
        var older = count == 1 ? "1 older archive is" : $"{count} older archives are";
        return Verdict.Warn(
            null,
            Expected,
            $"{older} not encrypted",
            $"the newest archive is encrypted, but {older} not, and can reveal the private keys of all nodes",
            $"Run {Remove}.{kept}");
    }

    private static DrCheck WithoutKey(LayoutAdvice advice) => Verdict.Fail(
        null,
        Expected,
        "not encrypted",
        "anyone who can read an archive gets the private keys of all nodes, and a change to an archive goes undetected",
        $"{ClearText.Remedy} Keep a copy of the key {advice.KeyCopy}.");

    /// <summary>The newest archive on the management host, and the number of unencrypted ones there.</summary>
    internal sealed record Facts(DrConfigurationBackup? Newest, int Unencrypted);
}
