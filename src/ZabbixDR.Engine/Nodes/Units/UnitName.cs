namespace ZabbixDR.Engine.Nodes.Units;

/// <summary>The name of a unit: <c>zabbixdr-&lt;run&gt;-&lt;step&gt;</c>.</summary>
public sealed record UnitName
{
    /// <summary>Creates the name.</summary>
    /// <param name="run">
    /// The run's id: letters, digits, dots, underscores and hyphens, beginning with a letter or digit; at most 100
    /// characters.
    /// </param>
    /// <param name="step">The step's name, with the same rules.</param>
    /// <exception cref="ArgumentException">A part is not valid.</exception>
    public UnitName(string run, string step)
    {
        Require(run, nameof(run));
        Require(step, nameof(step));
        Text = $"zabbixdr-{run}-{step}";
    }

    /// <summary>The name, without systemd's suffix.</summary>
    public string Text { get; }

    /// <summary>The name with systemd's suffix.</summary>
    internal string Service => $"{Text}.service";

    /// <inheritdoc/>
    public override string ToString() => Text;

    /// <summary>Whether a text can be one of the two parts.</summary>
    public static bool IsPart(string text) => SafeName.IsUnitPart(text);

    private static void Require(string part, string parameter)
    {
        if (!IsPart(part))
        {
            throw new ArgumentException(
                $"'{part}' cannot be a part of a unit's name. Use letters, digits, '.', '_' and '-'."
                + $" Begin with a letter or digit, and use at most {SafeName.LongestUnitPart} characters.",
                parameter);
        }
    }
}
