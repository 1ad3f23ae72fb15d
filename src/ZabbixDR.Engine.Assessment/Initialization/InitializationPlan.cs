using ZabbixDR.Engine.Setup.Initialization;

namespace ZabbixDR.Engine.Initialization;

/// <summary>What is left to do until a deployment is protected.</summary>
public sealed class InitializationPlan
{
    private readonly TopologyChanges _location;
    private readonly TopologyChanges _changes;

    /// <param name="location">The changes that only name the repository.</param>
    /// <param name="changes">All changes.</param>
    internal InitializationPlan(TopologyChanges location, TopologyChanges changes) =>
        (_location, _changes) = (location, changes);

    /// <summary>
    /// The step that mounts a repository; null if none needs it. Only then is it known whether that repository is
    /// empty, so the plan must be made again after this step.
    /// </summary>
    public InitializationStep? Mount { get; internal init; }

    /// <summary>The other steps, in order.</summary>
    public IReadOnlyList<InitializationStep> Steps { get; internal init; } = [];

    /// <summary>Whether there is nothing to change.</summary>
    public bool IsEmpty => Mount is null && Steps.Count == 0 && _changes.Lines.Count == 0;

    /// <summary>What a rebuild needs besides the repository, and the user's next steps.</summary>
    public string Closing
    {
        get
        {
            var (topology, folder) = (_changes.Topology, Path.GetDirectoryName(_changes.Topology.Path));
            var key = topology.Configuration!.Key;
            var place = key is { Source: SecretSource.File } ? key.Name : $"{key}";
            var repositories = topology.PgBackRest!.Repositories.Select(one => one.Type switch
            {
                RepositoryType.Nfs => $"{one.Server}:{one.Export}",
                RepositoryType.S3 => $"{one.Endpoint}/{one.Bucket}{one.Path}",
                _ => one.Path,
            });
            string?[] lines =
            [
                "Keep a copy of these off site. Without them, you cannot rebuild:",
                key is null ? null : $"- the key of the configuration archives: {place}",
                $"- the location of the repository, and its login: {string.Join(", ", repositories)}",
                topology.Configuration.InRepository ? null : $"- {folder}, with the secrets and the archives",
                "Next, run Export-DrRunbook for the recoveries on paper"
                    + (topology.Monitoring is null ? ", and Install-DrMonitoring to get alerts." : "."),
            ];
            return string.Join('\n', lines.OfType<string>());
        }
    }

    internal string Downtime { get; init; } = "";

    /// <summary>The titles of the steps that are not needed.</summary>
    internal IReadOnlyList<string> Skipped { get; init; } = [];

    /// <summary>The whole plan, for the confirmation prompt.</summary>
    public string Describe()
    {
        var keys = _changes.NewKeys.Select(key => $"  {key}");
        var steps = Steps.Prepend(Mount).OfType<InitializationStep>().SelectMany((step, index) => step.Details
            .Select(detail => $"    {detail}").Prepend($"    {step}").Prepend($"{index + 1,2}. {step.Title}"));
        IEnumerable<string> lines =
        [
            $"Protect the deployment {_changes.Topology.Name}",
            .. Part("Create random keys:", keys),
            .. Part($"Change {_changes.Topology.Path} (its comments stay):", _changes.Lines.Select(one => $"  {one}")),
            .. Part("Run these steps:", steps),
            .. Part("Skip these steps, which are already done:", Skipped.Select(title => $"  {title}")),
            $"Downtime: {Downtime}",
        ];
        return string.Join('\n', lines);

        static IEnumerable<string> Part(string title, IEnumerable<string> lines) =>
            lines.ToList() is [_, ..] all ? all.Prepend(title) : [];
    }

    /// <summary>Writes only the repository's location to the topology file, for <see cref="Mount"/>.</summary>
    public void SaveLocation(ChangePermit permit)
    {
        ArgumentNullException.ThrowIfNull(permit);
        _location.Save();
        permit.NoteChange();
    }

    /// <summary>Creates the keys, and writes all changes to the topology file.</summary>
    public void Save(ChangePermit permit)
    {
        ArgumentNullException.ThrowIfNull(permit);
        _changes.Save();
        permit.NoteChange();
    }
}
