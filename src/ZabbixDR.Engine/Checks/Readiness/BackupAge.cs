namespace ZabbixDR.Engine.Checks.Readiness;

/// <summary>The newest backup of any type is recent: a recovery starts from it.</summary>
internal sealed class BackupAge : ICheck
{
    public string Id => "backup.age";

    public string Title => "The newest backup is recent";

    public string? NotApplicable(DrTopology topology) => Sections.MissingPgBackRest(topology);

    public async Task<IReadOnlyList<DrCheck>> RunAsync(CheckContext context, CancellationToken cancellation)
    {
        var content = await context.BackupsAsync(cancellation).ConfigureAwait(false);
        var sets = await Repositories.OwnSetsAsync(context, content, cancellation).ConfigureAwait(false);
        var age = context.Thresholds.BackupAge;
        var own = content with { Backups = sets };
        return [Repositories.JudgeNewest(own, _ => true, "backup", context.Now, age, "Diff")];
    }
}
