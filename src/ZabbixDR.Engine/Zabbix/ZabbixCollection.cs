namespace ZabbixDR.Engine.Zabbix;

/// <summary>
/// Whether values arrive in Zabbix's database. A process of its own writes a server's heartbeat, which therefore goes
/// on while a lock or a missing partition keeps every value out.
/// </summary>
/// <param name="NewestAge">The age of the newest value of the internal items; null if they have none.</param>
internal sealed record ZabbixCollection(TimeSpan? NewestAge)
{
    private static readonly string s_query = EmbeddedText.Read("newest-internal-value.sql");

    /// <summary>Reads the age at a time, which is by the clock of the active Zabbix server.</summary>
    /// <exception cref="DrException">Those of <see cref="PostgresClient"/> and of <see cref="OwnerQuery"/>.</exception>
    public static async Task<ZabbixCollection> ReadAsync(
        PostgresClient postgres, INode primary, PostgresSettings settings, DateTimeOffset now,
        CancellationToken cancellation)
    {
        ZabbixSchema? schema;
        var session = await postgres.OpenAsync(primary, null, cancellation).ConfigureAwait(false);
        await using (session.ConfigureAwait(false))
        {
            schema = await ZabbixSchema.FindAsync(session, cancellation).ConfigureAwait(false);
        }

        if (schema?.Owner is null)
        {
            return new ZabbixCollection(NewestAge: null);
        }

        var latest = (now + ClockSkew.Tolerance).ToUnixTimeSeconds().ToString(CultureInfo.InvariantCulture);
        var query = Regex.Replace(s_query, "@(latest|literal|schema)", name => name.Value switch
        {
            "@latest" => latest,
            "@literal" => SqlText.Literal(schema.Quoted),
            _ => schema.Quoted,
        });
        var lines = await new OwnerQuery(primary, settings, schema)
            .EachAsync(query, isFirstEnough: true, cancellation).ConfigureAwait(false);
        return new(lines is [.., var last] && long.TryParse(last, CultureInfo.InvariantCulture, out var seconds)
            ? TimeSpan.FromSeconds(Math.Max(0, now.ToUnixTimeSeconds() - seconds))
            : null);
    }
}
