namespace ZabbixDR.Engine.Nodes;

/// <summary>The answer to a question that a run asks: yes, no, or the text of a third choice.</summary>
/// <param name="IsYes">Whether the run may go on.</param>
/// <param name="Text">What the user typed for the third choice; null if it was not chosen.</param>
public sealed record UserAnswer(bool IsYes, string? Text = null)
{
    /// <summary>The yes of a user who wanted no questions, and has not seen this one.</summary>
    public static UserAnswer Assumed { get; } = new(IsYes: true) { IsAssumed = true };

    /// <summary>Whether nobody was asked.</summary>
    public bool IsAssumed { get; private init; }

    /// <summary>The further choice that was chosen; null for none.</summary>
    public UserOption? Option { get; init; }
}
