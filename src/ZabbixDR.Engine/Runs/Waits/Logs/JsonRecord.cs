namespace ZabbixDR.Engine.Runs.Waits.Logs;

/// <summary>Reads a record of PostgreSQL's jsonlog, or of Patroni with log.type json.</summary>
internal static class JsonRecord
{
    public static IEnumerable<LogLine> Read(LogLine line)
    {
        var fields = TextFields(line.Text);
        string? Field(params string[] names) => names.SelectMany(name => fields[name]).FirstOrDefault();
        var message = Field("message", "msg", "@message");
        var time = Field("timestamp", "asctime", "@timestamp", "time") is { } known ? $"{known} " : "";
        if (Field("error_severity") is { } severity)
        {
            return PostgresRecord.Read(time, severity, PostgresRecord.WithReason(message ?? "", Field("detail")));
        }

        // Patroni's log.format can rename each field (patroni/log.py), so the level is found by its value.
        var level = fields.SelectMany(values => values)
            .FirstOrDefault(value => value is "DEBUG" or "INFO" or "WARNING" or "ERROR" or "CRITICAL");
        return (level, message) switch
        {
            (null, not null) => [line],
            (_, not null) => $"{time}{level}: {message}\n{Field("exc_info")}".TrimEnd().Split('\n')
                .Select(text => line with { Text = text }),
            (null or "ERROR" or "CRITICAL", _) when fields.Count > 0 =>
                [line with { WhyUnread = "this JSON log has no field named message" }],
            _ => [],
        };
    }

    private static ILookup<string, string> TextFields(string json)
    {
        List<(string Name, string Value)> fields = [];
        try
        {
            using var document = JsonDocument.Parse(json);
            fields.AddRange(
                from one in document.RootElement.EnumerateObject()
                where one.Value.ValueKind == JsonValueKind.String
                select (one.Name, one.Value.GetString()!));
        }
        catch (Exception error) when (error is JsonException or InvalidOperationException)
        {
            // A record that is still being written, or that a full disk has cut off, does not count.
            fields.Clear();
        }

        return fields.ToLookup(one => one.Name, one => one.Value, StringComparer.Ordinal);
    }
}
