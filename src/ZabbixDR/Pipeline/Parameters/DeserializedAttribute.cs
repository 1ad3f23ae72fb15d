using System.Collections;
using System.Reflection;

namespace ZabbixDR.Pipeline.Parameters;

/// <summary>
/// Accepts the copy of an object of the module that comes from a job, a remote session or Import-Clixml. PowerShell
/// cannot convert one that has a list or a computed property.
/// </summary>
public sealed class DeserializedAttribute : ArgumentTransformationAttribute
{
    private const string Prefix = "Deserialized.";

    /// <param name="types">
    /// The type of the parameter, or of its items. A parameter for several types gets no object of any other.
    /// </param>
    public DeserializedAttribute(params Type[] types) => Types = types;

    /// <summary>The types.</summary>
    public IReadOnlyList<Type> Types { get; }

    /// <inheritdoc/>
    public override object? Transform(EngineIntrinsics engineIntrinsics, object? inputData) => Base(inputData) switch
    {
        _ when Types.FirstOrDefault(type => IsCopy(inputData, type)) is { } type =>
            PSObject.AsPSObject(Rebuild((PSObject)inputData!, type)),
        var given when Types.Count > 1 && !Types.Any(type => type.IsInstanceOfType(given)) => throw Declined(),
        IList several => several.Cast<object?>().Select(one => Transform(engineIntrinsics, one)).ToArray(),
        _ when IsIncomplete(inputData) => throw Declined(),
        _ => inputData,
    };

    // PowerShell converts any hashtable or property bag, and a missing status would be the first one: Pass, or Ready.
    private bool IsIncomplete(object? value) => PipedObject.BagKeys(value) is { } keys && Types[0].Name switch
    {
        nameof(DrCheck) => !keys.Contains("Status", StringComparer.OrdinalIgnoreCase),
        nameof(DrReadinessSummary) => !keys.Contains("Checks", StringComparer.OrdinalIgnoreCase),
        _ => keys.Count == 0,
    };

    private ArgumentTransformationMetadataException Declined() =>
        PipedObject.Declined($"The object is not a {string.Join(" or a ", Types.Select(type => type.Name))}.");

    private static object? Base(object? value) => PipedObject.Base(value);

    private static bool IsCopy(object? value, Type type) =>
        value is PSObject copy && copy.TypeNames.Contains(Prefix + type.FullName);

    private static object Rebuild(PSObject copy, Type type)
    {
        var (constructor, arguments) = type.GetConstructors().Select(one => (one, one.GetParameters()))
            .MinBy(one => one.Item2.Length);

        // The kinds of DrCheck are made of a DrCheck.
        var made = constructor.Invoke([.. arguments.Select(one => one.ParameterType == type.BaseType
            ? Rebuild(copy, type.BaseType!)
            : Convert(copy.Properties[one.Name]?.Value, one.ParameterType))]);
        foreach (var property in type.GetProperties(BindingFlags.Public | BindingFlags.Instance))
        {
            if (property.SetMethod is { IsPublic: true } && copy.Properties[property.Name] is { } copied)
            {
                property.SetValue(made, Convert(copied.Value, property.PropertyType));
            }
        }

        return made;
    }

    private static object? Convert(object? value, Type declared)
    {
        var type = Nullable.GetUnderlyingType(declared) ?? declared;
        return (Base(value), type.GenericTypeArguments) switch
        {
            (null, _) => null,
            (IDictionary entries, [_, var item]) => Dictionary(entries, item),
            (IList items, [var item]) => LanguagePrimitives.ConvertTo(
                items.Cast<object?>().Select(one => Convert(one, item)).ToArray(), item.MakeArrayType()),
            _ when type == typeof(DateTimeOffset) && IsCopy(value, type) => Time((PSObject)value!),
            _ when type.Assembly == typeof(DrNode).Assembly && !type.IsEnum && IsCopy(value, type) =>
                Rebuild((PSObject)value!, type),
            _ => LanguagePrimitives.TryConvertTo(value, type, out var converted)
                ? converted
                : throw new ArgumentTransformationMetadataException(
                    $"The copy has only the text of its {type.Name}. Export it with a greater -Depth."),
        };
    }

    private static DateTimeOffset Time(PSObject copy) => new(
        LanguagePrimitives.ConvertTo<long>(copy.Properties[nameof(DateTimeOffset.Ticks)].Value),
        LanguagePrimitives.ConvertTo<TimeSpan>(copy.Properties[nameof(DateTimeOffset.Offset)].Value));

    private static IDictionary Dictionary(IDictionary entries, Type item)
    {
        var made = (IDictionary)Activator.CreateInstance(typeof(Dictionary<,>).MakeGenericType(typeof(string), item))!;
        foreach (var key in entries.Keys)
        {
            made[$"{key}"] = Convert(entries[key], item);
        }

        return made;
    }
}
