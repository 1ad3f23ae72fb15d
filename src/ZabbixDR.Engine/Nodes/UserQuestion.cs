namespace ZabbixDR.Engine.Nodes;

/// <summary>A question before a recovery, or in the middle of its run.</summary>
/// <param name="Text">The headline.</param>
/// <param name="Choice">The name of a third choice besides yes and no. It asks for a text. Null for none.</param>
/// <param name="Prompt">What the user types for it.</param>
public sealed record UserQuestion(string Text, string Question, string? Choice = null, string Prompt = "")
{
    /// <summary>What decides the answer. It is shown on one screen.</summary>
    public IReadOnlyList<QuestionPart> Parts { get; init; } = [];

    /// <summary>What is shown only on request, such as the steps; null for nothing.</summary>
    public string? Details { get; init; }

    /// <summary>Further choices, which ask for no text.</summary>
    public IReadOnlyList<UserOption> Options { get; init; } = [];
}

/// <summary>A choice of a question.</summary>
/// <param name="Name">Its name. The first letter is its key.</param>
/// <param name="Help">What it does.</param>
public sealed record UserOption(string Name, string Help);
