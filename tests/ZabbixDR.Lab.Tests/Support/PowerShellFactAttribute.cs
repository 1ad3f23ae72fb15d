namespace ZabbixDR.Lab.Tests;

/// <summary>A test that needs a real PowerShell; skipped, with that reason, where none is on PATH.</summary>
[AttributeUsage(AttributeTargets.Method)]
public sealed class PowerShellFactAttribute : FactAttribute
{
    public PowerShellFactAttribute()
    {
        if (Program is null)
        {
            Skip = "There is no pwsh on PATH.";
        }
    }

    /// <summary>The file of the program, with no link on the way.</summary>
    public static FileInfo? Program { get; } = (Environment.GetEnvironmentVariable("PATH") ?? "")
        .Split(Path.PathSeparator).Select(folder => new FileInfo(Path.Combine(folder, "pwsh")))
        .Where(file => file.Exists)
        .Select(file => (FileInfo?)file.ResolveLinkTarget(returnFinalTarget: true) ?? file).FirstOrDefault();
}
