using System.Text.Encodings.Web;
using System.Text.Json.Serialization;
using System.Text.Json.Serialization.Metadata;

namespace ZabbixDR.Engine.Runs;

/// <summary>The JSON format of plans and journals. Each step and each request has the name of its type.</summary>
internal static class RunJson
{
    private static readonly Type[] s_types =
        [.. typeof(RunJson).Assembly.GetTypes().Where(type => !type.IsAbstract && type.IsClass)];

    /// <summary>On one line.</summary>
    public static JsonSerializerOptions Line { get; } = Options(isIndented: false);

    /// <summary>Indented, for people.</summary>
    public static JsonSerializerOptions Readable { get; } = Options(isIndented: true);

    private static JsonSerializerOptions Options(bool isIndented) => new()
    {
        PropertyNamingPolicy = JsonNamingPolicy.CamelCase,
        DefaultIgnoreCondition = JsonIgnoreCondition.WhenWritingNull,
        IgnoreReadOnlyProperties = true,
        Converters = { new JsonStringEnumConverter() },
        Encoder = isIndented ? JavaScriptEncoder.UnsafeRelaxedJsonEscaping : null,
        WriteIndented = isIndented,
        TypeInfoResolver = new DefaultJsonTypeInfoResolver { Modifiers = { NameTypes } },
    };

    private static void NameTypes(JsonTypeInfo info)
    {
        if (info.Type != typeof(DrPlanStep) && info.Type != typeof(DrPlanRequest))
        {
            return;
        }

        info.PolymorphismOptions = new JsonPolymorphismOptions
        {
            TypeDiscriminatorPropertyName = "type",
            UnknownDerivedTypeHandling = JsonUnknownDerivedTypeHandling.FallBackToBaseType,
        };
        foreach (var type in s_types.Where(info.Type.IsAssignableFrom))
        {
            info.PolymorphismOptions.DerivedTypes.Add(new JsonDerivedType(type, type.Name));
        }
    }
}
