namespace ZabbixDR.Engine.Runs.Journals;

/// <summary>Stores the lines of a run's journal.</summary>
internal interface IJournalCopies
{
    /// <summary>
    /// Writes a line to disk, on this machine and on the step's own node. The other copies allow a resume from another
    /// machine. The line that a step is done reaches the nodes only together with the next line. A resume without it
    /// checks the step again, and finds it done.
    /// </summary>
    /// <param name="node">The step's node; null for a line without a node.</param>
    /// <exception cref="DrException">
    /// <c>JournalUnwritable</c>: the step that the line announces must not begin.
    /// </exception>
    Task WriteAsync(JournalLine line, string? node, CancellationToken cancellation);
}
