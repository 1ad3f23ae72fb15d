namespace ZabbixDR.Lab.Tests;

/// <summary>
/// A test that needs programs which the lab cannot install; skipped, with that reason, where one is not on PATH.
/// The S3 server and the next major version of PostgreSQL need micromamba.
/// </summary>
[AttributeUsage(AttributeTargets.Method)]
public sealed class ProgramFactAttribute : FactAttribute
{
    public ProgramFactAttribute(params string[] programs)
    {
        if (Array.Find(programs, program => Prerequisites.FindOnPath(program) is null) is { } missing)
        {
            Skip = $"There is no {missing} on PATH.";
        }
    }
}
