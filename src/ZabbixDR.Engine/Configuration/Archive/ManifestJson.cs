using System.Text.Json.Serialization;

namespace ZabbixDR.Engine.Configuration.Archive;

/// <summary>Reads and writes the manifest as JSON.</summary>
[JsonSourceGenerationOptions(
    WriteIndented = true, PropertyNamingPolicy = JsonKnownNamingPolicy.CamelCase, UseStringEnumConverter = true)]
[JsonSerializable(typeof(ConfigurationManifest))]
internal sealed partial class ManifestJson : JsonSerializerContext
{
    /// <summary>The limit in bytes.</summary>
    public const int Largest = SmallFile.OwnFileLimit;

    // A real manifest of the largest size has fewer. Without this limit, three bytes would cost an object in memory.
    private const int MostObjects = 500_000, MostTokens = 5_000_000;

    public static byte[] Write(ConfigurationManifest manifest) =>
        JsonSerializer.SerializeToUtf8Bytes(manifest, Default.ConfigurationManifest);

    /// <summary>The limit that a manifest exceeds, as words for an error; null if it can be read.</summary>
    /// <exception cref="JsonException">It is not JSON.</exception>
    public static string? FindExcess(ReadOnlySpan<byte> json)
    {
        if (json.Length > Largest)
        {
            return TooLarge(json.Length);
        }

        var (objects, tokens) = (0, 0);
        var reader = new Utf8JsonReader(json);
        while (objects <= MostObjects && tokens <= MostTokens && reader.Read())
        {
            objects += reader.TokenType == JsonTokenType.StartObject ? 1 : 0;
            tokens++;
        }

        return objects <= MostObjects && tokens <= MostTokens
            ? null
            : $"its manifest has more entries than a real one of {ByteSize.ToText(Largest)}, which is the limit";
    }

    /// <param name="json">The manifest. The stream must know its length.</param>
    /// <exception cref="JsonException">It is not a manifest of this format, or exceeds a limit.</exception>
    public static async Task<ConfigurationManifest> ReadAsync(Stream json, CancellationToken cancellation)
    {
        var content = json.Length <= Largest ? new byte[json.Length] : throw new JsonException(TooLarge(json.Length));
        await json.ReadExactlyAsync(content, cancellation).ConfigureAwait(false);
        var manifest = FindExcess(content) is { } excess
            ? throw new JsonException(excess)
            : JsonSerializer.Deserialize(content, Default.ConfigurationManifest);
        return manifest switch
        {
            { FormatVersion: < 1 or > Archive.ConfigurationManifest.CurrentFormat } =>
                throw new JsonException($"its format is {manifest.FormatVersion}, which this version cannot read"),
            { Deployment: not null, Nodes: { } nodes } when nodes.All(IsWhole)
                && nodes.DistinctBy(node => node.Name).Count() == nodes.Count => manifest,
            _ => throw new JsonException("the manifest is incomplete"),
        };
    }

    private static string TooLarge(long length) =>
        $"its manifest has {ByteSize.ToText(length)}, and the limit is {ByteSize.ToText(Largest)}";

    // The serializer leaves null what is missing.
    private static bool IsWhole(ManifestNode? node) =>
        node is { Name: not null, Site: not null, Roles: not null, Asked: not null, Absent: not null }
        && node.Errors is not null
        && node.Asked.All(path => path is not null)
        && SafeName.Is(node.Name)
        && node.References?.IsWhole() is not false
        && node.Services?.IsWhole() is not false
        && node.Layout?.IsWhole() is not false
        && node.Facts?.Addresses?.IsWhole() is not false
        && node.Facts?.Origins?.IsWhole() is not false
        && node.Others?.IsWhole() is not false
        && node.Entries is not null
        && node.AllEntries().All(entry => entry is { Path: not null, Size: >= 0 });
}
