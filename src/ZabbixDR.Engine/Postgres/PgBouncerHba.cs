namespace ZabbixDR.Engine.Postgres;

/// <summary>PgBouncer's auth_hba_file (src/hba.c).</summary>
internal static partial class PgBouncerHba
{
    /// <summary>
    /// The methods by which a user may be admitted over TCP. A load balancer hides the client's address, so the rules
    /// of all addresses count. A line that cannot be read here gives the method "unknown".
    /// </summary>
    public static IReadOnlyList<string> Methods(string text, string database, string user) =>
    [
        .. from line in text.Split('\n')
           let words = Word().Matches(line).Select(word => word.Value).TakeWhile(word => word[0] != '#').ToArray()
           let method = words switch
           {
               [] or ["local", ..] => null,
               [_, var databases, var users, _, _, ..] when !Names(databases, database) || !Names(users, user) => null,
               [_, _, _, var address, var fifth, ..] when address == "all" || address.Contains('/') => fifth,
               [_, _, _, _, _, var afterMask, ..] => afterMask,
               _ => "unknown",
           }
           where method is not (null or "reject")
           select method,
    ];

    private static bool Names(string list, string name) => list.Split(',', StringSplitOptions.TrimEntries)
        .Any(one => one is "all" or "sameuser" or ['@', ..] || one.Trim('"') == name);

    [GeneratedRegex("""#.*|(?:"[^"]*"|\s*,\s*|[^\s#])+""")]
    private static partial Regex Word();
}
