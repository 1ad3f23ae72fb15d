namespace ZabbixDR.Engine.Nodes.Sudo;

/// <summary>A question that the <see cref="ObservingProgram"/> answers.</summary>
/// <param name="Command">The command that answers it, with example values in the variable fields.</param>
/// <param name="Fields">
/// The pattern of each variable field, by its example value. The pattern is valid in sudoers and in the shell. It has a
/// fixed length, since <c>*</c> would allow anything.
/// </param>
internal sealed record ObservingQuestion(ObservingCommand Command, IReadOnlyDictionary<string, string> Fields)
{
    /// <summary>The question as a pattern.</summary>
    public string Pattern => string.Join('/', Parts.Select(part => Fields.GetValueOrDefault(part, part)));

    /// <summary>The shell command that answers the question. <c>$1</c> is the first field of the question.</summary>
    public string Answer
    {
        get
        {
            var text = ShellQuoting.Quote([Command.Program, .. Command.Arguments]);
            var parts = Parts;
            for (var index = 0; index < parts.Length; index++)
            {
                if (Fields.ContainsKey(parts[index]))
                {
                    text = text.Replace(parts[index], $"\"${index + 1}\"", StringComparison.Ordinal);
                }
            }

            return text;
        }
    }

    private string[] Parts => Command.Question!.Split('/');
}
