namespace ZabbixDR;

/// <summary>A Zabbix frontend, and whether it works.</summary>
[TypeData(nameof(Site), nameof(Uri), nameof(Works), nameof(Reason))]
public sealed record ZabbixFrontend
{
    /// <summary>The site; null if the topology does not name this frontend.</summary>
    public string? Site { get; init; }

    /// <summary>The URL.</summary>
    public required Uri Uri { get; init; }

    /// <summary>
    /// True if the frontend could read its database. For <c>Test-ZabbixFrontend</c>, the login must succeed too.
    /// </summary>
    public required bool Works { get; init; }

    /// <summary>The version of Zabbix; null if the frontend did not answer.</summary>
    public string? Version { get; init; }

    /// <summary>Why it does not work; null if it does.</summary>
    public string? Reason { get; init; }

    /// <summary>The duration of the test.</summary>
    public required TimeSpan Elapsed { get; init; }

    /// <inheritdoc/>
    public override string ToString() => $"{Uri.Authority} ({(Works ? "works" : "does not work")})";
}
