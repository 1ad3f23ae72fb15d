namespace ZabbixDR.Engine.Evidence.Report;

/// <summary>How good something is: a class of the style sheet, and a sign for readers who see no colour.</summary>
internal sealed record Tone(string Class, string Sign)
{
    public static Tone Good { get; } = new("good", "✓");

    public static Tone Warning { get; } = new("warn", "!");

    public static Tone Bad { get; } = new("bad", "✕");

    public static Tone Unknown { get; } = new("unknown", "?");

    public static Tone Plain { get; } = new("plain", "–");

    public static Tone Of(CheckStatus status) => status switch
    {
        CheckStatus.Pass => Good,
        CheckStatus.Warn => Warning,
        CheckStatus.Fail => Bad,
        CheckStatus.Error => Unknown,
        _ => Plain,
    };

    public static Html Tag(CheckStatus status) => Of(status).Tag($"{status}");

    /// <summary>Says what could not be read, so that a missing part never looks like an empty one.</summary>
    public static Html Unread(IEnumerable<string?> reasons) =>
        $"{reasons.OfType<string>().Distinct().Select(Note)}";

    public Html Tag(string word) => $"<span class=\"tag {Class}\">{Sign} {word}</span>";

    private static Html Note(string reason) => $"<p class=\"note unknown\"><b>Not known.</b> {reason}</p>";
}
