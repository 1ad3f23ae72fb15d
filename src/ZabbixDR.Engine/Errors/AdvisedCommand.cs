namespace ZabbixDR.Engine;

/// <summary>
/// A command that the user is advised to run. Rules and checks read its parts. It becomes a PowerShell command line
/// only for the output.
/// </summary>
internal abstract record AdvisedCommand
{
    /// <summary>This command, and then another one.</summary>
    public AdvisedCommand Then(AdvisedCommand next) => new CommandPair(this, "; ", next);

    /// <summary>This command, piped into another one.</summary>
    public AdvisedCommand Into(AdvisedCommand next) => new CommandPair(this, " | ", next);

    /// <summary>The command line, as it is typed in PowerShell.</summary>
    public sealed override string ToString() => Render();

    protected abstract string Render();

    private sealed record CommandPair(AdvisedCommand First, string Separator, AdvisedCommand Second) : AdvisedCommand
    {
        protected override string Render() => $"{First}{Separator}{Second}";
    }
}

/// <summary>A call of a cmdlet. An argument that is null, false or an empty list is left out.</summary>
internal sealed record CmdletCall(string Name) : AdvisedCommand
{
    /// <summary>The arguments in order. One that is given by position has no parameter.</summary>
    public IReadOnlyList<(string? Parameter, object Value)> Arguments { get; private init; } = [];

    /// <summary>Adds an argument by position.</summary>
    public CmdletCall On(object? value) => Add(null, value);

    /// <summary>Adds a switch.</summary>
    public CmdletCall With(string parameter) => Add(parameter, true);

    /// <summary>Adds a parameter with a string, a list, a number, a duration or an <see cref="Expression"/>.</summary>
    public CmdletCall With(string parameter, object? value) => Add(parameter, value);

    /// <summary>The value of a parameter; null if it is not given.</summary>
    public object? ValueOf(string parameter) => Arguments.FirstOrDefault(one => one.Parameter == parameter).Value;

    protected override string Render() => string.Join(' ', Arguments.Select(Write).Prepend(Name));

    private CmdletCall Add(string? parameter, object? value)
    {
        value = value is IEnumerable<string> texts ? texts.ToList() : value;
        return value is null or false or List<string> { Count: 0 }
            ? this
            : this with { Arguments = [.. Arguments, (parameter, value)] };
    }

    private static string Write((string? Parameter, object Value) argument) => argument switch
    {
        (null, var value) => Write(value),
        (var parameter, true) => $"-{parameter}",
        (var parameter, Expression value) when value == Expression.SwitchOff => $"-{parameter}:{value.Code}",
        (var parameter, var value) => $"-{parameter} {Write(value)}",
    };

    private static string Write(object value) => value switch
    {
        Expression expression => expression.Code,
        IEnumerable<string> texts => string.Join(',', texts.Select(PowerShellText.Argument)),
        int or long or uint => string.Create(CultureInfo.InvariantCulture, $"{value}"),
        TimeSpan duration => string.Create(CultureInfo.InvariantCulture, $"{duration.TotalSeconds:0}s"),
        _ => PowerShellText.Argument(string.Create(CultureInfo.InvariantCulture, $"{value}")),
    };

    /// <summary>An argument that is printed as it is. It must never hold text of the user or of a node.</summary>
    internal sealed record Expression(string Code)
    {
        public static Expression SwitchOff { get; } = new("$false");
    }
}

/// <summary>A program that runs on a node.</summary>
/// <param name="Words">The program and its arguments on the management host, with ssh and sudo.</param>
internal sealed record ProgramCall(string Node, IReadOnlyList<string> Words) : AdvisedCommand
{
    /// <summary>The unit that the command starts or restarts; null if there is none.</summary>
    public string? StartedUnit { get; init; }

    protected override string Render() => string.Join(' ', Words.Select(PowerShellText.Word));
}

/// <summary>A command line that a journal has stored. It can only be shown.</summary>
internal sealed record StoredCommand(string Line) : AdvisedCommand
{
    protected override string Render() => Line;
}
