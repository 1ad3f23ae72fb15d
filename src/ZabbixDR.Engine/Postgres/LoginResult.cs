namespace ZabbixDR.Engine.Postgres;

/// <summary>How an attempt to log in ended.</summary>
internal enum LoginOutcome
{
    Accepted,

    /// <summary>The password, a certificate or an access rule is wrong. Waiting does not help.</summary>
    Refused,

    /// <summary>The server has no free connection.</summary>
    Full,

    /// <summary>The server was not reached, or accepts no connections now.</summary>
    Unreachable,

    /// <summary>The login is valid, but the server accepts no writes.</summary>
    ReadOnly,

    /// <summary>The server accepts writes, but the pooler before it tells each client that it is a standby.</summary>
    StalePool,
}

/// <summary>The result of a new connection to a service.</summary>
/// <param name="Outcome">How it ended.</param>
/// <param name="Text">The answer to the query, or else the client's error on one line.</param>
internal sealed partial record LoginResult(LoginOutcome Outcome, string Text)
{
    /// <summary>
    /// The limit for one connection. A firewall that drops packets costs this time, and a busy server needs less.
    /// </summary>
    public const int TimeoutSeconds = 8;

    /// <summary>Whether the server asked for a password, and the client ended the connection for want of one.</summary>
    public bool LacksPassword => Text.Contains("no password supplied", StringComparison.Ordinal);

    /// <summary>Whether PostgreSQL itself has rejected the credentials. PgBouncer's own message has no user.</summary>
    public bool IsRejectedByServer => Rejection().IsMatch(Text);

    /// <summary>Whether the error is an answer of the server or its pooler.</summary>
    public bool IsAnswer { get; init; }

    /// <summary>Classifies an error of libpq, PostgreSQL or PgBouncer.</summary>
    public static LoginResult OfError(string error)
    {
        // With sslmode=prefer, libpq reports two attempts. Either may have the cause.
        var lines = error.Split('\n').Where(line => line is [not ('\t' or ' '), ..]);
        var text = string.Join("; ", lines.Select(line => Preamble().Replace(line, "").Trim()).Distinct());
        if (NotWritable().IsMatch(text))
        {
            return new(LoginOutcome.ReadOnly, text);
        }

        if (NoFreeConnection().IsMatch(text))
        {
            return new(LoginOutcome.Full, text);
        }

        // The server answers in the language of its lc_messages. Whatever its words are, the network has worked.
        var isAnswer = Severity().IsMatch(error);
        var isRefused = (Refusal().IsMatch(text) || (isAnswer && !ServerLost().IsMatch(text)))
            && !Temporary().IsMatch(text);
        return new(isRefused ? LoginOutcome.Refused : LoginOutcome.Unreachable, text) { IsAnswer = isAnswer };
    }

    [GeneratedRegex(@"(^|psql: |error: |failed: )[^\s:]+( \(FATAL\))?:  \S")]
    private static partial Regex Severity();

    // libpq does not show the SQLSTATE of a failed login. These are the words of auth_failed in src/backend/po.
    [GeneratedRegex(
        "authentication failed for user|Authentifizierung für Benutzer|autentificación .+ falló"
        + "|authentification .+ échou|[Aa]utenticazione .+ fallita|autentisering misslyckades"
        + "|не прошёл проверку подлинности|не пройшов автентифікацію"
        + "|ავთენტიფიკაცია მომხმარებლისთვის|認証に失敗|인증을 실패|认证失败")]
    private static partial Regex Rejection();

    // PgBouncer's answers while it has no server, and PostgreSQL's while it stops.
    [GeneratedRegex("_timeout|connect failed|cannot connect|conn crashed|been failing|shutting down|terminating conn")]
    private static partial Regex ServerLost();

    [GeneratedRegex("^(psql: (error: )?)?(connection to server .*? failed: )?(FATAL: +)?")]
    private static partial Regex Preamble();

    // libpq's words for target_session_attrs: read-write, primary, and read-write before version 14.
    [GeneratedRegex("session is read-only|server is in hot standby mode|could not make a writable connection")]
    private static partial Regex NotWritable();

    [GeneratedRegex("too many (clients|connections)|slots are reserved|max_wal_senders|no more connections allowed")]
    private static partial Regex NoFreeConnection();

    [GeneratedRegex(
        "pg_hba|authentication|password|not exist|is not permitted|permission denied (for|to)|must be superuser"
        + "|certificate|private key|SSL error|SSL (was )?required|no such (user|database)|not allowed"
        + "|not currently accepting",
        RegexOptions.IgnoreCase)]
    private static partial Regex Refusal();

    [GeneratedRegex("the database system is|due to authentication timeout")]
    private static partial Regex Temporary();
}
