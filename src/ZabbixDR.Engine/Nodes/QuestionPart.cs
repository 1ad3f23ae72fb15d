namespace ZabbixDR.Engine.Nodes;

/// <summary>A labelled part of a question. If the question is higher than the screen, long parts are cut.</summary>
/// <param name="Label">One word.</param>
/// <param name="Items">The texts, the most important first. A part without any is not shown.</param>
public sealed record QuestionPart(string Label, params IReadOnlyList<string> Items)
{
    /// <summary>The number of lines that it keeps while other parts can be cut instead.</summary>
    public int Lines { get; init; } = 4;

    /// <summary>What the question of every recovery says.</summary>
    internal static QuestionPart[] Essentials(string loses, string keeps, string downtime, string rollback) =>
        [new("Loses", loses), new("Keeps", keeps), new("Downtime", downtime), new("Rollback", rollback)];
}
