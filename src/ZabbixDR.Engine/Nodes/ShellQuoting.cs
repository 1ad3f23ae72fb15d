using System.Buffers;

namespace ZabbixDR.Engine.Nodes;

/// <summary>
/// Converts argument vectors to strings for a POSIX shell (IEEE 1003.1, 2.2.2 Single-Quotes). No other code does that.
/// </summary>
public static class ShellQuoting
{
    private static readonly SearchValues<char> Plain =
        SearchValues.Create("ABCDEFGHIJKLMNOPQRSTUVWXYZabcdefghijklmnopqrstuvwxyz0123456789_-./:@%+,=");

    /// <summary>Quotes each argument and joins them with spaces.</summary>
    /// <exception cref="ArgumentException">An argument contains a NUL, which is not possible in a vector.</exception>
    public static string Quote(IEnumerable<string> arguments) => string.Join(' ', arguments.Select(Quote));

    /// <summary>A line for each variable that assigns its text.</summary>
    internal static string Variables(params IEnumerable<(string Name, string Text)> variables) =>
        string.Concat(variables.Select(one => $"{one.Name}={Quote(one.Text)}\n"));

    /// <summary>A line for each function that defines it. Its command must be quoted already.</summary>
    internal static string Functions(params IEnumerable<(string Name, string Command)> functions) =>
        string.Concat(functions.Select(one => $"{one.Name}() {{ {one.Command}; }}\n"));

    private static string Quote(string argument)
    {
        if (argument.Contains('\0', StringComparison.Ordinal))
        {
            throw new ArgumentException("An argument of a command cannot contain a NUL character.", nameof(argument));
        }

        return argument.Length > 0 && !argument.AsSpan().ContainsAnyExcept(Plain)
            ? argument
            : $"'{argument.Replace("'", "'\\''", StringComparison.Ordinal)}'";
    }
}
