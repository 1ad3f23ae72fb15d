using System.Collections;

namespace ZabbixDR.Pipeline.Parameters;

/// <summary>What an object is, also after Select-Object, a job or Export-Clixml have made a bag of it.</summary>
internal static class PipedObject
{
    /// <summary>The type name of a custom object.</summary>
    public const string Bag = "System.Management.Automation.PSCustomObject";

    private static readonly Dictionary<string, Type> s_model =
        typeof(DrNode).Assembly.GetExportedTypes().ToDictionary(type => type.FullName!, StringComparer.Ordinal);

    /// <summary>The types of the module's results.</summary>
    public static IEnumerable<Type> ModelTypes => s_model.Values;

    /// <summary>The object without PowerShell's wrapper.</summary>
    public static object? Base(object? value) => value is PSObject wrapped ? wrapped.BaseObject : value;

    /// <summary>The full name of the type that the object had at first.</summary>
    public static string OriginalType(this PSObject piped)
    {
        var type = piped.TypeNames.FirstOrDefault() ?? Bag;
        while (type.Split('.')[0] is "Selected" or "Deserialized")
        {
            type = type[(type.IndexOf('.', StringComparison.Ordinal) + 1)..];
        }

        return type;
    }

    /// <summary>The original type, if it is one of the module's; else null.</summary>
    public static Type? ModelType(this PSObject piped) => s_model.GetValueOrDefault(piped.OriginalType());

    /// <summary>The names in a hashtable or a property bag; null for any other object.</summary>
    public static IReadOnlyList<string>? BagKeys(object? value) => Base(value) switch
    {
        IDictionary table => [.. table.Keys.Cast<object>().Select(key => $"{key}")],
        PSCustomObject => [.. ((PSObject)value!).Properties.Select(property => property.Name)],
        _ => null,
    };

    /// <summary>
    /// The error with which a parameter declines an object. PowerShell then tries the other parameters, while any other
    /// error ends the binding.
    /// </summary>
    public static ArgumentTransformationMetadataException Declined(string message) =>
        new(message, new PSInvalidCastException(message));
}
