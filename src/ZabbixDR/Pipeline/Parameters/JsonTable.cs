using System.Collections;
using System.Globalization;
using System.Text.Json.Nodes;

namespace ZabbixDR.Pipeline.Parameters;

/// <summary>Converts hash tables from the user to JSON. $null becomes a JSON null, which removes a key.</summary>
internal static class JsonTable
{
    /// <summary>Converts a hash table.</summary>
    /// <exception cref="DrException"><c>SettingInvalid</c>.</exception>
    public static JsonObject Read(IDictionary table)
    {
        var mapping = new JsonObject();
        foreach (DictionaryEntry entry in table)
        {
            mapping[$"{entry.Key}"] = Value($"{entry.Key}", entry.Value);
        }

        return mapping;
    }

    /// <summary>Converts PostgreSQL parameters. Booleans become on and off.</summary>
    public static JsonObject Parameters(IDictionary table)
    {
        var parameters = Read(table);
        foreach (var (name, value) in parameters.ToList())
        {
            if (value is JsonValue single && single.TryGetValue(out bool isOn))
            {
                parameters[name] = isOn ? "on" : "off";
            }
        }

        return parameters;
    }

    private static JsonNode? Value(string key, object? value) => Unwrap(value) switch
    {
        null => null,
        SwitchParameter given => JsonValue.Create(given.IsPresent),
        bool truth => JsonValue.Create(truth),
        string text => JsonValue.Create(text),
        TimeSpan span => JsonValue.Create((long)span.TotalSeconds),
        double or float or decimal => JsonValue.Create(Convert.ToDouble(value, CultureInfo.InvariantCulture)),
        byte or sbyte or short or ushort or int or uint or long =>
            JsonValue.Create(Convert.ToInt64(value, CultureInfo.InvariantCulture)),
        IDictionary inner => Read(inner),
        IEnumerable list => new JsonArray([.. list.Cast<object?>().Select(item => Value(key, item))]),
        var other => throw SettingInvalid(key, other),
    };

    private static object? Unwrap(object? value) => value is PSObject wrapped ? wrapped.BaseObject : value;

    /// <error>A value for Patroni's configuration cannot be written as JSON.</error>
    private static DrException SettingInvalid(string key, object value) => DrException.Of(
        DrErrorKind.InvalidInput,
        null,
        $"Reading the setting {key}",
        $"a {value.GetType().Name} cannot be written as JSON",
        "Use strings, numbers, booleans, arrays and hash tables.");
}
