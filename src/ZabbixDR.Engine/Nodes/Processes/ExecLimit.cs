namespace ZabbixDR.Engine.Nodes.Processes;

/// <summary>The size of the arguments with which Linux starts a program (execve(2)).</summary>
internal static class ExecLimit
{
    private const int Argument = 128 * 1024;

    // A quarter of the usual stack limit, less some space for the environment.
    private const int Total = (2048 - 64) * 1024;

    // Each argument also takes a pointer and a NUL.
    private const int Overhead = 9;

    public static bool Allows(IEnumerable<string> arguments)
    {
        var sizes = arguments.Select(argument => (long)Encoding.UTF8.GetByteCount(argument)).ToList();
        return sizes.TrueForAll(size => size < Argument) && sizes.Sum(size => size + Overhead) <= Total;
    }
}
