namespace ZabbixDR.Engine.Runs.Locks;

/// <summary>The deployment's lock, from the view of a run.</summary>
internal interface IRunLock
{
    /// <summary>
    /// Takes the lock, with a fencing number above all earlier ones. A run may take its own lock again.
    /// </summary>
    /// <param name="run">The run's id.</param>
    /// <param name="instead">The run that this run undoes, and whose lock it takes over; null for none.</param>
    /// <param name="cancellation">Cancels the attempt, and releases what was already taken.</param>
    /// <returns>The fencing number.</returns>
    /// <exception cref="DrException"><c>LockHeld</c> by another run; <c>NodeChangesNow</c>.</exception>
    Task<long> TakeAsync(string run, string? instead, CancellationToken cancellation);

    /// <summary>Lets these cmdlets work under the lock, until it is taken again.</summary>
    Task AdmitAsync(IReadOnlyList<string> cmdlets, CancellationToken cancellation);

    /// <summary>Releases the lock.</summary>
    Task ReleaseAsync(CancellationToken cancellation);
}
