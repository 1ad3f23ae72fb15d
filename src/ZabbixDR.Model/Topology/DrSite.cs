namespace ZabbixDR;

/// <summary>A site. It can be lost as a whole.</summary>
/// <param name="Name">The name of the site.</param>
/// <param name="Frontend">
/// The URL of the Zabbix frontend at this site, also with a virtual address; null if there is none.
/// </param>
public sealed record DrSite(string Name, Uri? Frontend)
{
    /// <summary>
    /// The virtual address through which Zabbix reaches the primary from this site; null if there is none.
    /// </summary>
    public DatabaseAddress? Database { get; init; }

    /// <inheritdoc/>
    public override string ToString() => Name;
}
