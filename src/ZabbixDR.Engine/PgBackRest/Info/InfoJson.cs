using System.Text.Json.Serialization;

namespace ZabbixDR.Engine.PgBackRest.Info;

/// <summary>The generated JSON reader of <see cref="InfoDocument"/>.</summary>
[JsonSourceGenerationOptions(
    JsonSerializerDefaults.General,
    PropertyNamingPolicy = JsonKnownNamingPolicy.CamelCase,
    Converters = [typeof(InfoText)])]
[JsonSerializable(typeof(IReadOnlyList<InfoDocument>))]
internal sealed partial class InfoJson : JsonSerializerContext;
