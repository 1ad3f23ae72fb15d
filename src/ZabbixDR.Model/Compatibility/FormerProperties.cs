using System.Collections;
using System.Globalization;
using System.Text.Json;

namespace ZabbixDR;

// The properties that scripts of earlier releases read: see docs/guide/upgrading.md.

public sealed partial record DrPlan
{
    /// <summary>The options of the request as text, by name.</summary>
    public IReadOnlyDictionary<string, string>? Inputs { get; init => field = value.Listed(); }
}

public partial record DrPlanStep
{
    private readonly string? _kind;
    private readonly IReadOnlyDictionary<string, string>? _arguments;

    /// <summary>The type of the step, such as <c>stop-unit</c>.</summary>
    public string? Kind
    {
        get => IsTyped ? StepKinds.Of(GetType()) : _kind;
        init => _kind = value;
    }

    /// <summary>The data of the step as text, by name.</summary>
    public IReadOnlyDictionary<string, string>? Arguments
    {
        get => (IsTyped ? OwnValues() : _arguments).Listed();
        init => _arguments = value;
    }

    // A step of the first format has no type of its own. It stores both values.
    private bool IsTyped => GetType() != typeof(DrPlanStep);

    private Dictionary<string, string> OwnValues() =>
        (from property in GetType().GetProperties()
         where property.CanWrite && property.DeclaringType != typeof(DrPlanStep)
         let value = property.GetValue(this)
         where value is not null
         select KeyValuePair.Create(JsonNamingPolicy.CamelCase.ConvertName(property.Name), Text(value)))
        .ToDictionary(StringComparer.OrdinalIgnoreCase);

    private static string Text(object? value) => value is IEnumerable items and not string
        ? string.Join(',', items.Cast<object?>().Select(Text))
        : Convert.ToString(value, CultureInfo.InvariantCulture) ?? "";
}
