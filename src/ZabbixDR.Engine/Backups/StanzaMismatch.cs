namespace ZabbixDR.Engine.Backups;

/// <summary>A stanza that is for another major version than the server's, or for another system identifier.</summary>
internal sealed record StanzaMismatch(bool IsOfOtherVersion)
{
    public static StanzaMismatch? Of(PgBackRestStanza stanza, PostgresPlace server)
    {
        var isOfOtherVersion = stanza.PostgresVersion != $"{server.Version}";
        return isOfOtherVersion || stanza.SystemIdentifier != server.SystemIdentifier ? new(isOfOtherVersion) : null;
    }
}
