namespace ZabbixDR.Engine.Checks;

/// <summary>A check of the deployment. It changes nothing.</summary>
internal interface ICheck
{
    /// <summary>The stable id: the subject, or the subject, a dot and the question.</summary>
    string Id { get; }

    /// <summary>A sentence that says what must be true.</summary>
    string Title { get; }

    /// <summary>Why the check does not apply to this deployment; null if it applies.</summary>
    string? NotApplicable(DrTopology topology);

    /// <summary>
    /// Runs the check. It returns one result, or one for each subject. Whoever runs it adds the id and the title.
    /// </summary>
    /// <exception cref="DrException">The subject could not be asked. The result is then an Error.</exception>
    Task<IReadOnlyList<DrCheck>> RunAsync(CheckContext context, CancellationToken cancellation);
}
