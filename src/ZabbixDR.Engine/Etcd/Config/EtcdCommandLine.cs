using ZabbixDR.Engine.Nodes.Units;

namespace ZabbixDR.Engine.Etcd.Config;

/// <summary>The command with which a unit starts etcd, without a shell around it.</summary>
/// <param name="Launcher">The words before the flags. The last one is the program.</param>
/// <param name="Flags">The flags in their order, without hyphens in front.</param>
internal sealed record EtcdCommandLine(IReadOnlyList<string> Launcher, IReadOnlyList<(string Name, string Value)> Flags)
{
    private const string Prefix = "ETCD_";

    /// <summary>The unit, if it starts etcd by <c>sh -c</c>; else null.</summary>
    private UnitDefinition? Shell { get; init; }

    /// <summary>Reads the command. A variable that the command itself assigns counts as a flag.</summary>
    public static EtcdCommandLine Of(UnitDefinition unit)
    {
        var isShell = unit.Command is [var shell, ['-', .., 'c'], _] && shell.EndsWith("sh", StringComparison.Ordinal);
        List<string> words = [.. isShell ? UnitWords.OfShell(unit.Command[2], unit.Variables) : unit.Command];
        var count = Enumerable.Range(0, words.Count).FirstOrDefault(index => IsProgram(words, index)) + 1;
        var before = words.Take(count).ToLookup(word => FlagOf(word) is not null);
        var assigned = before[true].Select(word => word.Split('=', 2)).Select(parts => (FlagOf(parts[0])!, parts[^1]));
        return new EtcdCommandLine(
            [.. isShell ? before[false].TakeLast(1) : before[false]],
            [.. assigned, .. Parse([.. words.Skip(count).TakeWhile(word => !IsOperator(word))])])
        {
            Shell = isShell ? unit : null,
        };
    }

    /// <summary>The command without some flags; null if it has none of them.</summary>
    public IReadOnlyList<string>? Without(IReadOnlyCollection<string?> names)
    {
        if (!HasAny(this))
        {
            return null;
        }

        // A script may do more than start etcd. It is kept, unless the flags come from one of its variables.
        if (Shell is { Command: [var shell, var option, var script] })
        {
            string[] edited = [shell, option, UnitWords.Remove(script, IsPart)];
            if (!HasAny(Of(Shell with { Command = edited })))
            {
                return edited;
            }
        }

        var rest = Flags.Where(flag => !names.Contains(flag.Name));
        return [.. Launcher, .. rest.Select(flag => $"--{flag.Name}={flag.Value}")];

        bool HasAny(EtcdCommandLine line) => line.Flags.Any(flag => names.Contains(flag.Name));

        bool IsPart(string before, string word) => IsFlag(word)
            ? names.Contains(word.TrimStart('-').Split('=')[0])
            : names.Contains(FlagOf(word.Split('=')[0])) || (IsFlag(before) && names.Contains(before.TrimStart('-')));
    }

    /// <summary>The flag that a variable stands for; null if it is none of etcd's.</summary>
    public static string? FlagOf(string variable) => variable.StartsWith(Prefix, StringComparison.Ordinal)
        ? variable[Prefix.Length..].Replace('_', '-').ToLowerInvariant()
        : null;

    /// <summary>The variable that stands for a flag.</summary>
    public static string VariableOf(string flag) => Prefix + flag.Replace('-', '_').ToUpperInvariant();

    private static bool IsProgram(List<string> words, int index) =>
        UnixPath.Name(words[index]) == "etcd"
        && !words[index].Contains('=', StringComparison.Ordinal)
        && (index == 0 || (words[index - 1] != "cd" && !words[index - 1].StartsWith("--", StringComparison.Ordinal)));

    private static bool IsOperator(string word) => word is ['>' or '|' or '&' or ';', ..] or ['1' or '2', '>', ..];

    // Go's package flag takes one hyphen or two. etcd has no other arguments, so a word without one is a value.
    private static IEnumerable<(string, string)> Parse(List<string> words)
    {
        for (var index = 0; index < words.Count; index++)
        {
            if (IsFlag(words[index]))
            {
                var parts = words[index].TrimStart('-').Split('=', 2);
                var next = words.ElementAtOrDefault(index + 1) is { } word && !IsFlag(word) ? word : "true";
                yield return (parts[0], parts.ElementAtOrDefault(1) ?? next);
            }
        }
    }

    private static bool IsFlag(string word) => word is ['-', not (>= '0' and <= '9'), ..];
}
