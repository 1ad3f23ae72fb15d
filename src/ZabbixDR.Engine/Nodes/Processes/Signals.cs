namespace ZabbixDR.Engine.Nodes.Processes;

/// <summary>The signals that end programs, by name without SIG (signal(7), the numbers of x86 and ARM).</summary>
internal static class Signals
{
    // After a signal, a shell, sudo and .NET return 128 plus its number as the exit code. Standard signals end at 31.
    private const int Before = 128;
    private const int Last = 31;

    /// <summary>The name of the signal that an exit code stands for; null if it stands for none.</summary>
    public static string? Behind(int? exitCode) =>
        exitCode is > Before and <= Before + Last ? Name(exitCode.Value - Before) : null;

    private static string Name(int number) => number switch
    {
        1 => "HUP",
        2 => "INT",
        3 => "QUIT",
        6 => "ABRT",
        9 => "KILL",
        11 => "SEGV",
        13 => "PIPE",
        15 => "TERM",
        _ => number.ToString(CultureInfo.InvariantCulture),
    };
}
