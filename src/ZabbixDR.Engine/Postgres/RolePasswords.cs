namespace ZabbixDR.Engine.Postgres;

/// <summary>
/// The password hashes of the roles that can log in. A recovery to a point in time also restores the old passwords, but
/// the services log in with the current ones. The hashes are secrets: never put them into arguments, messages or the
/// journal.
/// </summary>
internal static partial class RolePasswords
{
    private const string Word = " PASSWORD ";

    /// <summary>Lists them, one on each line, as the rest of an ALTER ROLE statement.</summary>
    public const string Query =
        "SELECT quote_ident(rolname) || ' PASSWORD ' || coalesce(quote_literal(rolpassword), 'NULL') "
        + "FROM pg_authid WHERE rolcanlogin AND rolname !~ '[[:cntrl:]]' ORDER BY rolname";

    // The statements contain hashes, which must not reach the server's log or pg_stat_statements.
    public const string Unlogged =
        "SET log_statement = 'none'; SET log_min_duration_statement = -1; "
        + "SET log_min_duration_sample = -1; SET log_min_error_statement = 'panic'; "
        + "SET pg_stat_statements.track_utility = off;";

    /// <summary>Compares the roles before a recovery with those of the recovered database.</summary>
    /// <param name="before">The result of the query before the recovery.</param>
    /// <param name="recovered">The result of the query in the recovered database.</param>
    public static RoleDifference Compare(IEnumerable<string> before, IEnumerable<string> recovered)
    {
        var (then, now) = (Read(recovered), Read(before));
        var changed = now
            .Where(role => then.TryGetValue(role.Key, out var password) && password != role.Value)
            .ToList();
        if (changed.Find(role => !Hash().IsMatch(role.Value)) is { Key: { } odd })
        {
            throw HashUnreadable(odd);
        }

        var statements = changed.Select(role => $"ALTER ROLE {role.Key}{Word}{role.Value};\n");
        return new RoleDifference(
            [.. changed.Select(role => role.Key)],
            [.. now.Keys.Except(then.Keys)],
            [.. then.Keys.Except(now.Keys)],
            string.Concat(statements.Prepend(Unlogged + "\n")));
    }

    private static Dictionary<string, string> Read(IEnumerable<string> lines) => lines
        .Select(line => (Line: line, At: line.LastIndexOf(Word, StringComparison.Ordinal)))
        .Where(one => one.At > 0)
        .ToDictionary(one => one.Line[..one.At], one => one.Line[(one.At + Word.Length)..], StringComparer.Ordinal);

    /// <error>The primary returned something that is not a password hash.</error>
    // Another node has sent it, and a superuser runs the statement.
    private static DrException HashUnreadable(string role) => DrException.Of(
        DrErrorKind.InvalidData,
        null,
        $"Reading the password of the database role {role}",
        "the primary's answer is not a password hash",
        "Check who controls that node.");

    // SCRAM-SHA-256$4096:SALT$KEY:KEY in Base64, or md5 and hexadecimal digits.
    [GeneratedRegex(@"^(NULL|'[\w$:+/=-]+')\z", RegexOptions.ECMAScript)]
    private static partial Regex Hash();
}

/// <summary>The differences between the roles of a recovered database and those before the recovery.</summary>
/// <param name="Changed">Roles with another password.</param>
/// <param name="Missing">Roles that were created after the target.</param>
/// <param name="Returned">Roles that were dropped after the target.</param>
/// <param name="Statements">
/// The statements that set the earlier passwords of the changed roles. They are a secret.
/// </param>
internal sealed record RoleDifference(
    IReadOnlyList<string> Changed, IReadOnlyList<string> Missing, IReadOnlyList<string> Returned, string Statements)
{
    /// <summary>The numbers of roles, without the secret.</summary>
    public override string ToString() => $"{Changed.Count} changed, {Missing.Count} missing, {Returned.Count} returned";
}
