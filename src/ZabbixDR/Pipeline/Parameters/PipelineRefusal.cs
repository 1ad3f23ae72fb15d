using System.Reflection;

namespace ZabbixDR.Pipeline.Parameters;

/// <summary>The sentence that says what a cmdlet takes from the pipeline.</summary>
internal static class PipelineRefusal
{
    // Where several commands return a type, the earliest verb names its source.
    private static readonly string[] s_verbs = ["Get", "Find", "New", "Save", "Compare", "Test"];

    private static readonly ILookup<Type, string> s_sources = (
        from type in typeof(PipelineRefusal).Assembly.GetExportedTypes()
        let cmdlet = type.GetCustomAttribute<CmdletAttribute>()
        where s_verbs.Contains(cmdlet?.VerbName)
        orderby Array.IndexOf(s_verbs, cmdlet.VerbName)
        from output in type.GetCustomAttributes<OutputTypeAttribute>().SelectMany(attribute => attribute.Type)
        select (output.Type, Name: $"{cmdlet.VerbName}-{cmdlet.NounName}")).ToLookup(one => one.Type, one => one.Name);

    /// <summary>The sentence for an object that no parameter takes.</summary>
    public static string Text(string command, IReadOnlyList<PipelineParameter> parameters, PSObject piped)
    {
        if (parameters.Count == 0)
        {
            return $"{command} takes nothing from the pipeline: run it as a command of its own.";
        }

        var types = parameters.SelectMany(parameter => parameter.Types).ToList();
        var sources = types.Where(type => !types.Contains(type.BaseType!)).Select(SourceOf).OfType<string>()
            .Distinct().Order(StringComparer.Ordinal).ToList();
        var results = parameters.Any(parameter => parameter.Target is { TakesAnyWithNode: true })
            ? "a result that belongs to a node"
            : $"a result of {Either(sources)}";
        var taken = parameters.Select(parameter => parameter.PlainValue)
            .Append(types.Contains(typeof(FileInfo)) ? "a file" : null)
            .Append(sources.Count > 0 ? results : null);
        return $"{command} takes {Either([.. taken.OfType<string>().Distinct()])}, not {Describe(piped)}.";
    }

    private static string? SourceOf(Type type) => type.Name switch
    {
        nameof(DrCheck) => "Test-DrReadiness",
        nameof(FileInfo) => null,
        _ => s_sources[type].FirstOrDefault(),
    };

    private static string Describe(PSObject piped) => piped.BaseObject switch
    {
        string text => $"the text '{text}'",
        _ => $"this {piped.OriginalType().Split('`')[0].Split('.')[^1]}",
    };

    private static string Either(List<string> items) =>
        items.Count < 2 ? string.Concat(items) : $"{string.Join(", ", items[..^1])} or {items[^1]}";
}
