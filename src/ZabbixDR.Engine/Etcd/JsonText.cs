namespace ZabbixDR.Engine.Etcd;

/// <summary>Reads texts from JSON of unknown content.</summary>
internal static class JsonText
{
    /// <summary>An object's text property; null where it has none, or where the JSON is not an object.</summary>
    public static string? Find(string json, string name)
    {
        try
        {
            using var document = JsonDocument.Parse(SafeText.OfJson(json));
            var root = document.RootElement;
            return root.ValueKind == JsonValueKind.Object && root.TryGetProperty(name, out var value)
                && value.ValueKind == JsonValueKind.String
                ? value.GetString()
                : null;
        }
        catch (Exception error) when (error is JsonException or InvalidOperationException)
        {
            // InvalidOperationException: an escape sequence with half of a surrogate pair.
            return null;
        }
    }
}
