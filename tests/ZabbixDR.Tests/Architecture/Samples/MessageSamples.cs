using System.Text.RegularExpressions;

namespace ZabbixDR.Tests.Architecture.MessageSamples;

internal static class ByParameter
{
    public static bool IsLate(TimeoutException? error) => Says(error?.Message.Trim() ?? "");

    private static bool Says(string text) => text.Contains("late", StringComparison.Ordinal);
}

internal static class ByClosure
{
    public static bool IsLate(TimeoutException error, string[] words)
    {
        var text = error.Message;
        return Array.Exists(words, word => text.EndsWith(word, StringComparison.Ordinal));
    }
}

internal static class ByPattern
{
    public static bool IsLate(TimeoutException? error) => error is { Message: "late" };
}

internal static class ByRegex
{
    public static bool IsLate(TimeoutException error, Regex pattern) => pattern.IsMatch(error.Message);
}

internal static class ByReplace
{
    public static string Reword(TimeoutException error) => error.Message.Replace("a", "b", StringComparison.Ordinal);
}

internal static class BySplit
{
    public static string FirstLine(TimeoutException error) => error.Message.Split('\n')[0];
}

internal static class Harmless
{
    public static string Show(TimeoutException error, IOException other) =>
        other.Message.Contains("full", StringComparison.Ordinal) ? error.Message.TrimEnd('.') : "";
}
