namespace ZabbixDR.Engine.Runs.Leftovers;

/// <summary>A server has been the primary, and the run's plan does not know that.</summary>
/// <param name="Evidence">What shows it, as a clause.</param>
/// <param name="AllowsUndo">Whether the run has stopped no server yet, so that its undo touches none.</param>
internal sealed record Supersession(string Evidence, bool AllowsUndo = false);
