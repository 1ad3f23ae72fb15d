using System.Security.Cryptography;

namespace ZabbixDR.Engine.Patroni.Config;

/// <summary>
/// Patroni's dynamic configuration as JSON, to copy and to compare. The order of its keys has no meaning.
/// </summary>
internal static class DynamicConfiguration
{
    /// <summary>
    /// The same configuration on one line, with sorted keys; null where the text is not a JSON object.
    /// </summary>
    public static string? Normalize(string json)
    {
        try
        {
            using var document = JsonDocument.Parse(json);
            if (document.RootElement.ValueKind != JsonValueKind.Object)
            {
                return null;
            }

            using var normal = new MemoryStream();
            using (var writer = new Utf8JsonWriter(normal))
            {
                Write(document.RootElement, writer);
            }

            return Encoding.UTF8.GetString(normal.ToArray());
        }
        catch (Exception error) when (error is JsonException or InvalidOperationException)
        {
            // InvalidOperationException: an escape sequence with half of a surrogate pair.
            return null;
        }
    }

    /// <summary>
    /// The digest of a normalized configuration, to show instead of the configuration, which may contain a secret.
    /// </summary>
    public static string Digest(string normal) =>
        Convert.ToHexStringLower(SHA256.HashData(Encoding.UTF8.GetBytes(normal)));

    private static void Write(JsonElement element, Utf8JsonWriter writer)
    {
        switch (element.ValueKind)
        {
            case JsonValueKind.Object:
                writer.WriteStartObject();
                var properties = element.EnumerateObject();
                foreach (var property in properties.OrderBy(property => property.Name, StringComparer.Ordinal))
                {
                    writer.WritePropertyName(property.Name);
                    Write(property.Value, writer);
                }

                writer.WriteEndObject();
                break;
            case JsonValueKind.Array:
                writer.WriteStartArray();
                foreach (var item in element.EnumerateArray())
                {
                    Write(item, writer);
                }

                writer.WriteEndArray();
                break;
            default:
                element.WriteTo(writer);
                break;
        }
    }
}
