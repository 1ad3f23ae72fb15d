namespace ZabbixDR.Engine.PgBackRest.Config;

/// <summary>A PostgreSQL server in a stanza: the options pgN-*. pgBackRest ignores them in [global].</summary>
/// <param name="Number">The N.</param>
/// <param name="Host">Its pgN-host; null for a server on the same machine.</param>
internal sealed record ServerEntry(int Number, string? Host)
{
    public static IReadOnlyList<ServerEntry> In(ConfigurationText text, string stanza) =>
    [
        .. from name in text.Options.Select(option => option.Name).Distinct()
           let number = NumberOf(name)
           where number > 0 && text.Find(stanza, name) is not null
           orderby number
           select new ServerEntry(number, text.Find(stanza, $"pg{number}-host")),
    ];

    /// <summary>
    /// pgBackRest tries each server, a dead one for minutes, and has no option to leave one out. With these, it looks
    /// for that server on its own machine, and fails at once.
    /// </summary>
    public static string[] Skipping(int number) =>
        [$"--reset-pg{number}-host", $"--pg{number}-socket-path=/dev/null", $"--pg{number}-path=/nonexistent"];

    /// <summary>Whether a warning of pgBackRest only results from <see cref="Skipping"/>.</summary>
    public static bool IsSkippedIn(string warning) => warning.Contains("host='/dev/null'", StringComparison.Ordinal);

    private static int NumberOf(string option) => option.Split('-') is [['p', 'g', .. var digits], "path"]
        && int.TryParse(digits, NumberStyles.None, CultureInfo.InvariantCulture, out var number) ? number : 0;
}
