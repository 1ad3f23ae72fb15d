using System.Security.Cryptography;

namespace ZabbixDR.Engine.PgBackRest.Info;

/// <summary>
/// The options that a backup set was made with, as <c>backup.info</c> records them (section backup:current,
/// src/info/infoBackup.c in pgBackRest).
/// </summary>
internal static class BackupOptions
{
    private const string Prefix = "option-";

    /// <summary>Reads a set's options, ordered by name; null if the line belongs to another set.</summary>
    public static IReadOnlyDictionary<string, string>? Read(string line, string label)
    {
        if (!line.StartsWith(label + "=", StringComparison.Ordinal))
        {
            return null;
        }

        try
        {
            using var set = JsonDocument.Parse(line[(label.Length + 1)..]);
            var options = set.RootElement.EnumerateObject()
                .Where(member => member.Name.StartsWith(Prefix, StringComparison.Ordinal))
                .ToDictionary(member => member.Name[Prefix.Length..], member => TextOf(member.Value));
            return new SortedDictionary<string, string>(options, StringComparer.Ordinal);
        }
        catch (JsonException)
        {
            return null;
        }
    }

    /// <summary>SHA-256, in hexadecimal, of one line <c>name=value</c> for each option, ordered by name.</summary>
    public static string Checksum(IReadOnlyDictionary<string, string> options)
    {
        var lines = options.OrderBy(one => one.Key, StringComparer.Ordinal).Select(one => $"{one.Key}={one.Value}\n");
        return Convert.ToHexStringLower(SHA256.HashData(Encoding.UTF8.GetBytes(string.Concat(lines))));
    }

    private static string TextOf(JsonElement value) => PgBackRestText.Printable(value.ToString().ToLowerInvariant());
}
