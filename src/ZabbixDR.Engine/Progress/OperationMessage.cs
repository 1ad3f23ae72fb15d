namespace ZabbixDR.Engine;

/// <summary>A line of output from a tool on a node that the user may want to see.</summary>
/// <param name="IsWarning">Whether it is a warning.</param>
public sealed record OperationMessage(bool IsWarning, string Text)
{
    /// <summary>The text, cleaned by <see cref="SafeText"/>.</summary>
    public string Text { get; init; } = SafeText.Of(Text);

    /// <summary>Whether it is shown without -Verbose, although it asks for no action.</summary>
    public bool IsNotice { get; init; }

    /// <summary>The progress that the message tells; null for a message of another kind.</summary>
    public OperationProgress? Progress { get; private init; }

    /// <summary>A message that tells the progress of a long step.</summary>
    public static OperationMessage Of(OperationProgress progress) =>
        new(IsWarning: false, progress.Status) { Progress = progress };
}
