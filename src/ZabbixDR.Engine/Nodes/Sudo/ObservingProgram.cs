namespace ZabbixDR.Engine.Nodes.Sudo;

/// <summary>
/// A program on the node for login users that may only observe: it answers questions as another user. Its text is
/// generated from the commands that other login users send, so both get the same answers.
/// </summary>
internal static class ObservingProgram
{
    /// <summary>The folder of the program.</summary>
    public const string Folder = "/usr/local/libexec/";

    private const string Questions = "@questions@) answer true ;;\n";

    /// <summary>The path on a node. Each observing user has its own program, as in <c>/etc/sudoers.d</c>.</summary>
    public static string PathFor(string loginUser) => $"{Folder}zabbixdr-{loginUser}";

    /// <summary>Generates the program.</summary>
    public static string Text(IEnumerable<ObservingQuestion> questions)
    {
        var cases = questions
            .GroupBy(question => question.Answer, question => question.Pattern, StringComparer.Ordinal)
            .Select(same => $"{string.Join(" | ", same.Distinct())})\n    answer {same.Key} ;;\n");
        return EmbeddedText.Read("observing-program.sh")
            .Replace(Questions, string.Concat(cases), StringComparison.Ordinal);
    }
}
