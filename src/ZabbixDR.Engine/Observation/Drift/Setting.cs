namespace ZabbixDR.Engine.Observation.Drift;

/// <summary>One value in the files of a node, beside the value that the topology states for it.</summary>
/// <param name="Name">Its name in messages. The same setting has the same name on each node.</param>
/// <param name="Subject">The agreement that it belongs to. With none, only Test-DrTopology compares it.</param>
/// <param name="Stated">The topology's value; null if the topology has none.</param>
/// <param name="Value">The value in the files; null if they have none.</param>
internal sealed record Setting(string Name, Agreement Subject, string? Stated, string? Value)
{
    /// <summary>The id of its result in Test-DrTopology; null if it has none.</summary>
    public string? CheckId { get; init; }

    /// <summary>The number of the repository that it describes.</summary>
    public int? Repository { get; init; }

    public IReadOnlyList<string> Files { get; init; } = [];

    public bool IsSecret { get; init; }

    /// <summary>The database role whose password it is.</summary>
    public string? Role { get; init; }

    /// <summary>Whether a recovery works although the topology states another value.</summary>
    public bool IsTolerated { get; init; }

    /// <summary>Whether it is the password of one of the pooler's clients, of which only Zabbix matters.</summary>
    public bool IsOfClient { get; init; }

    /// <summary>How to correct it on a host, where an edit of its file does not do that.</summary>
    public string? Cure { get; init; }

    public bool IsAsStated => Stated is null || Stated == Value;

    /// <summary>A setting that is named after its key in the topology file.</summary>
    public static Setting OfKey(string key, Agreement subject, string? stated, string? value) =>
        new(key, subject, stated, value) { CheckId = key };

    /// <summary>A password or a key. One that the files lack may come from elsewhere, and is not compared.</summary>
    public static IEnumerable<Setting> OfSecret(
        string name, Agreement subject, string? value, string? stated = null, string? role = null) =>
        value is null ? [] : [new(name, subject, stated, value) { IsSecret = true, Role = role }];

    // The generated ToString of a record would print a secret.
    public override string ToString() => Name;
}
