using System.Text.Json;

namespace ZabbixDR.Engine.PgBackRest.Repository;

/// <summary>
/// Reads <c>pgbackrest repo-ls --output=json</c>: an object with one member for each path (src/command/repo/ls.c).
/// </summary>
internal static class RepositoryListing
{
    /// <summary>The paths of all entries, including folders.</summary>
    /// <exception cref="JsonException">The document has another format.</exception>
    public static List<string> Names(string json)
    {
        using var document = JsonDocument.Parse(json);
        return [.. document.RootElement.EnumerateObject().Select(member => member.Name)];
    }

    /// <summary>The files, without folders and links.</summary>
    /// <exception cref="JsonException">The document has another format.</exception>
    public static IEnumerable<RepositoryFile> Files(string json)
    {
        using var document = JsonDocument.Parse(json);
        var files = new List<RepositoryFile>();
        foreach (var member in document.RootElement.EnumerateObject())
        {
            if (member.Value.TryGetProperty("type", out var type) && type.ValueEquals("file"))
            {
                files.Add(new RepositoryFile(
                    member.Name,
                    member.Value.GetProperty("size").GetInt64(),
                    DateTimeOffset.FromUnixTimeSeconds(member.Value.GetProperty("time").GetInt64())));
            }
        }

        return files;
    }
}
