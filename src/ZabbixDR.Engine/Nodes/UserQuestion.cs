namespace ZabbixDR.Engine.Nodes;

/// <summary>A question that a run asks the user, in the middle.</summary>
/// <param name="Text">What the user should know.</param>
/// <param name="Question">The question.</param>
/// <param name="Choice">The name of a third choice besides yes and no. It asks for a text. Null for none.</param>
/// <param name="Prompt">What the user types for it.</param>
public sealed record UserQuestion(string Text, string Question, string? Choice = null, string Prompt = "")
{
    /// <summary>Further choices, which ask for no text.</summary>
    public IReadOnlyList<UserOption> Options { get; init; } = [];
}

/// <summary>A choice of a question.</summary>
/// <param name="Name">Its name. The first letter is its key.</param>
/// <param name="Help">What it does.</param>
public sealed record UserOption(string Name, string Help);
