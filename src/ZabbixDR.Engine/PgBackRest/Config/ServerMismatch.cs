namespace ZabbixDR.Engine.PgBackRest.Config;

/// <summary>An option with which pgBackRest misses the server on its own host.</summary>
/// <param name="Configured">The option's value; null if it is not set.</param>
/// <param name="Setting">The server's setting that it must match.</param>
internal sealed record ServerMismatch(string Option, string? Configured, string Setting, string? Actual)
{
    public static ServerMismatch? OfPath(PgBackRestFile file, string stanza, string? dataDirectory) =>
        file.DataDirectories.GetValueOrDefault(stanza) is var path && path?.TrimEnd('/') == dataDirectory?.TrimEnd('/')
            ? null
            : new("pg1-path", path, "data_directory", dataDirectory);

    // pgBackRest always gives libpq a port, by default 5432, so PGPORT has no effect (src/postgres/client.c).
    public static ServerMismatch? OfPort(ConfigurationText text, string stanza, string port) =>
        text.InEffect(stanza, "backup", "pg1-port") is var configured && (configured ?? "5432") == port
            ? null
            : new("pg1-port", configured, "port", port);

    public static ServerMismatch? OfSocket(ConfigurationText text, string stanza, string directories) =>
        text.InEffect(stanza, "backup", "pg1-socket-path") is { } socket
        && !directories.Split(',', StringSplitOptions.TrimEntries).Contains(socket.TrimEnd('/'))
            ? new("pg1-socket-path", socket, "unix_socket_directories", directories)
            : null;

    public override string ToString() =>
        $"{Option} is {Configured ?? "not set"}, but the server's {Setting} is {Actual}";
}
