using System.Globalization;
using System.Reflection;

namespace ZabbixDR.Lab;

/// <summary>A test method of an xunit suite.</summary>
/// <param name="Name">Its namespace, class and name.</param>
/// <param name="IsExtended">Whether it belongs to the extended suite.</param>
/// <param name="Generation">The only kind of lab that it runs on; null for any.</param>
internal sealed record TestMethod(string Name, bool IsExtended = false, string? Generation = null)
{
    /// <summary>The trait of tests for only one kind of lab: reference, colocated, single, or plain.</summary>
    public const string GenerationTrait = "Generation";

    /// <summary>The value of the trait Category that marks the extended suite.</summary>
    public const string ExtendedCategory = "Extended";

    /// <summary>The value of the trait Category for the unit tests that take several seconds.</summary>
    public const string SlowCategory = "Slow";

    /// <summary>The value of the trait Category for the unit tests that need root. RootFact gives it too.</summary>
    public const string RootCategory = "Root";

    /// <summary>The trait of an extended class that takes about five minutes or more: roughly how many.</summary>
    public const string MinutesTrait = "Minutes";

    /// <summary>The value of the trait Load for a long class that mostly waits for time limits.</summary>
    public const string WaitingLoad = "Waiting";

    private const BindingFlags Any =
        BindingFlags.Public | BindingFlags.NonPublic | BindingFlags.Instance | BindingFlags.Static;

    /// <summary>The value of <see cref="MinutesTrait"/>, or 0.</summary>
    public int Minutes { get; init; }

    /// <summary>Whether it has <see cref="WaitingLoad"/>.</summary>
    public bool MostlyWaits { get; init; }

    public bool IsSlow { get; init; }

    public bool NeedsRoot { get; init; }

    /// <summary>Its class, with the namespace.</summary>
    public string FullClass => Name[..Math.Max(Name.LastIndexOf('.'), 0)];

    public string Class => FullClass[(FullClass.LastIndexOf('.') + 1)..];

    /// <summary>The methods that xunit finds in an assembly. No code of the assembly runs.</summary>
    public static IReadOnlyList<TestMethod> In(Assembly suite) =>
    [
        .. from type in suite.GetExportedTypes()
           where !type.IsAbstract || type.IsSealed
           from method in type.GetMethods(Any)
           where method.CustomAttributes.Any(attribute => IsFact(attribute.AttributeType))
           select Of(type, method),
    ];

    private static TestMethod Of(Type type, MethodInfo method)
    {
        var traits = method.CustomAttributes.Concat(Attributes(type))
            .Where(attribute => attribute.AttributeType.FullName == "Xunit.TraitAttribute")
            .Select(attribute => attribute.ConstructorArguments)
            .ToLookup(trait => $"{trait[0].Value}", trait => $"{trait[1].Value}");
        return new TestMethod(
            $"{type.FullName}.{method.Name}",
            traits["Category"].Contains(ExtendedCategory),
            traits[GenerationTrait].FirstOrDefault())
        {
            Minutes = int.Parse(traits[MinutesTrait].FirstOrDefault("0"), CultureInfo.InvariantCulture),
            MostlyWaits = traits["Load"].Contains(WaitingLoad),
            IsSlow = traits["Category"].Contains(SlowCategory),
            NeedsRoot = traits["Category"].Contains(RootCategory)
                || method.CustomAttributes.Any(attribute => attribute.AttributeType.Name == "RootFactAttribute"),
        };
    }

    private static IEnumerable<CustomAttributeData> Attributes(Type? type) =>
        type is null ? [] : type.CustomAttributes.Concat(Attributes(type.BaseType));

    private static bool IsFact(Type? attribute) =>
        attribute is not null && (attribute.FullName == "Xunit.FactAttribute" || IsFact(attribute.BaseType));
}
