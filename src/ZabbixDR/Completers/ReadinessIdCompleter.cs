using ZabbixDR.Engine.Checks;

namespace ZabbixDR.Completers;

/// <summary>Completes the ids of readiness checks.</summary>
public sealed class ReadinessIdCompleter : NameCompleter
{
    /// <inheritdoc/>
    protected override IEnumerable<(string Name, string Tip)> Choices(DrTopology? topology) =>
        (topology is null ? ReadinessChecks.Ids : ReadinessChecks.IdsOf(topology)).Select(id => (id, id));
}
