namespace ZabbixDR.Lab;

internal enum Verdict
{
    Right,
    Wrong,

    /// <summary>The fault cannot happen in this way.</summary>
    Impossible,

    /// <summary>The lab failed to cause or to undo the fault. That says nothing about the module.</summary>
    Broken,
}

/// <summary>What came of one half of a cell.</summary>
/// <param name="Cell">The cell.</param>
/// <param name="Half">latent or active; undo for a failure of the lab after both.</param>
/// <param name="Verdict">Whether the module was right.</param>
/// <param name="Summary">What came, in one line.</param>
/// <param name="Details">For a failure: all that the module returned, and the logs of the services.</param>
internal sealed record HalfResult(FaultCell Cell, string Half, Verdict Verdict, string Summary, string Details = "")
{
    public bool IsFailure => Verdict is Verdict.Wrong or Verdict.Broken;

    public override string ToString() =>
        $"{Cell,-33} {Half,-6} {$"{Verdict}".ToLowerInvariant(),-10} {Summary.ReplaceLineEndings(" ").Trim()}";
}
