namespace ZabbixDR.Engine.Store;

/// <summary>
/// The keepDays with which the files of a store last expired, so that an outdated topology cannot shorten it unnoticed.
/// It is a file beside the backups on this machine, with a line such as <c>version=1,days=30</c>.
/// </summary>
/// <param name="directory">The store's directory, which other deployments and stores may share.</param>
/// <param name="deployment">The name of the deployment.</param>
/// <param name="kind">The kind of the backups.</param>
internal sealed partial class KeepDaysRecord(string directory, string deployment, string kind)
{
    private string FilePath =>
        Path.Combine(directory, $".zabbixdr-keep-days-{kind}-{Uri.EscapeDataString(deployment)}");

    /// <summary>
    /// The longer of the recorded time and of another one. Null is for ever, and so is a record that cannot be read.
    /// </summary>
    public int? Longer(int? days)
    {
        try
        {
            return days is not { } own || !File.Exists(FilePath) ? days : Parse(SmallFile.ReadText(FilePath), own);
        }
        catch (Exception error) when (FileErrors.Knows(error))
        {
            return null;
        }

        static int? Parse(string text, int least) => Days().Match(text) is { Success: true } match
            ? Math.Max(least, int.Parse(match.Groups[1].ValueSpan, CultureInfo.InvariantCulture))
            : null;
    }

    /// <returns>The failure; null if the time is recorded.</returns>
    public DrException? Write(int? days)
    {
        try
        {
            var text = $"version=1,days={days?.ToString(CultureInfo.InvariantCulture) ?? "forever"}\n";
            WholeFile.Write(FilePath, Encoding.ASCII.GetBytes(text), replace: true);
            return null;
        }
        catch (Exception error) when (FileErrors.Knows(error))
        {
            return FileErrors.From($"Writing {FilePath}", FilePath, error);
        }
    }

    [GeneratedRegex(@"\Aversion=1,days=([0-9]{1,5})\n\z")]
    private static partial Regex Days();
}
