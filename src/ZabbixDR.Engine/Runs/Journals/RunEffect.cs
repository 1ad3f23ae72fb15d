using ZabbixDR.Engine.Runs.Plans;

namespace ZabbixDR.Engine.Runs.Journals;

/// <summary>What a run changes, as far as that can interfere with another run.</summary>
internal sealed record RunEffect(bool HasChangedAnything, bool ChangesOnlyFiles, IReadOnlyList<(string?, string)> Files)
{
    public static RunEffect Of(RunHistory run) => new(
        run.HasChangedAnything,
        run.Plan.Request is RecoveryRequest { ChangesOnlyFiles: true },
        [.. run.Plan.Steps.OfType<NodeStep>().SelectMany(step => step.ReplacesFiles(), (on, path) => (on.Node, path))]);

    // A restore of configuration files depends on no data and no role. Only a run on the same files interferes.
    public bool Overtakes(RunEffect earlier) => HasChangedAnything
        && (!(ChangesOnlyFiles || earlier.ChangesOnlyFiles) || Files.Intersect(earlier.Files).Any());
}
