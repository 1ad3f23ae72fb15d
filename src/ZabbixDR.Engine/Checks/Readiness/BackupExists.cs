namespace ZabbixDR.Engine.Checks.Readiness;

/// <summary>There is at least one backup.</summary>
internal sealed class BackupExists : ICheck
{
    private const string Expected = "at least 1";

    public string Id => "backup.exists";

    public string Title => "There is a backup of the database";

    public string? NotApplicable(DrTopology topology) => Sections.MissingPgBackRest(topology);

    public async Task<IReadOnlyList<DrCheck>> RunAsync(CheckContext context, CancellationToken cancellation)
    {
        var content = await context.BackupsAsync(cancellation).ConfigureAwait(false);
        var sets = await Repositories.OwnSetsAsync(context, content, cancellation).ConfigureAwait(false);
        return
        [
            sets.Count > 0
                ? Verdict.Pass(null, Expected, $"{sets.Count}")
                : Repositories.IfUnknown(content, Expected) ?? Repositories.NoBackup(Expected),
        ];
    }
}
