using System.Security.Cryptography;
using ZabbixDR.Engine.Store;

namespace ZabbixDR.Engine.PgBackRest.Repository;

/// <summary>
/// An inner repository, whose archive holds copies. pgBackRest stores nothing there once its info files are lost, and
/// writes new ones only into an empty folder (cmdStanzaCreate). Further copies then go into a new inner repository.
/// </summary>
/// <remarks>
/// A new one lies within the archive of the first, so a recursive listing finds all copies, also in older releases.
/// Their printed runbooks take the last line of <c>sort -t / -k 2</c> for the newest archive. So the second part of
/// its path sorts after "zabbix-config", and after that of its predecessors.
/// </remarks>
/// <param name="Name">The name of a later one; null for the first.</param>
internal sealed partial record CopyFolder(string Stanza, string? Name = null)
{
    /// <summary>Its path from the root of the repository.</summary>
    public string Path => Name is null ? $"/{RepositoryFiles.Folder}" : $"{Renewed}{Name}";

    private string Renewed => $"/{RepositoryFiles.Folder}/archive/{Stanza}/renewed/";

    /// <summary>The newest one that has a file.</summary>
    public static CopyFolder Newest(string stanza, IEnumerable<PlacedFile> files)
    {
        var renewed = new CopyFolder(stanza).Renewed;
        var names = files.Where(file => file.Path.StartsWith(renewed, StringComparison.Ordinal))
            .Select(file => file.Path[renewed.Length..].Split('/')[0]).Where(name => Numbered().IsMatch(name));
        return new(stanza, names.Max(StringComparer.Ordinal));
    }

    /// <summary>Its successor. The random part avoids folders that a deletion of all files has left behind.</summary>
    public CopyFolder Next()
    {
        var number = Name is null ? 1 : int.Parse(Numbered().Match(Name).Groups[1].Value, CultureInfo.InvariantCulture);
        var random = RandomNumberGenerator.GetHexString(8, lowercase: true);
        return new(Stanza, string.Create(CultureInfo.InvariantCulture, $"zabbixdr-{number + 1:000000}-{random}"));
    }

    public bool Contains(PlacedFile file) => file.Path.StartsWith($"{Path}/archive/", StringComparison.Ordinal);

    [GeneratedRegex("^zabbixdr-([0-9]{6})-")]
    private static partial Regex Numbered();
}
