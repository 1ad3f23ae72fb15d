namespace ZabbixDR.Engine.Checks.Readiness;

/// <summary>The newest full backup is recent: all other backup sets depend on one.</summary>
internal sealed class FullBackupAge : ICheck
{
    public string Id => "backup.full-age";

    public string Title => "The newest full backup is recent";

    public string? NotApplicable(DrTopology topology) => Sections.MissingPgBackRest(topology);

    public async Task<IReadOnlyList<DrCheck>> RunAsync(CheckContext context, CancellationToken cancellation)
    {
        var content = await context.BackupsAsync(cancellation).ConfigureAwait(false);
        var sets = await Repositories.OwnSetsAsync(context, content, cancellation).ConfigureAwait(false);
        var age = context.Thresholds.FullBackupAge;
        var own = content with { Backups = sets };
        return [Repositories.JudgeNewest(own, IsFull, "full backup", context.Now, age, "Full")];
    }

    private static bool IsFull(PgBackRestBackup backup) => backup.Type == PgBackRestBackupType.Full;
}
