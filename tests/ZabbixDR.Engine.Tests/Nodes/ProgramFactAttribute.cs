namespace ZabbixDR.Engine.Tests.Nodes;

/// <summary>A test against a real program; skipped, with that reason, where it is not installed.</summary>
[AttributeUsage(AttributeTargets.Method)]
public sealed class ProgramFactAttribute : FactAttribute
{
    public ProgramFactAttribute(string program, string package = "openssh-client")
    {
        Program = program;
        var folders = (Environment.GetEnvironmentVariable("PATH") ?? "").Split(Path.PathSeparator);
        if (!folders.Any(folder => File.Exists(Path.Combine(folder, program))))
        {
            Skip = $"{program} is not installed here (Debian: {package}).";
        }
    }

    public string Program { get; }

    /// <summary>Whether the test compares paths in the home folder, which OpenSSH takes from passwd.</summary>
    public bool ExpandsHome
    {
        get;
        set
        {
            field = value;
            var home = Environment.GetFolderPath(Environment.SpecialFolder.UserProfile);
            if (value && File.ReadLines("/etc/passwd").Select(line => line.Split(':'))
                .Any(user => user.Length > 5 && user[0] == Environment.UserName && user[5] != home))
            {
                Skip ??= "HOME is not the home folder of this account.";
            }
        }
    }
}
