using System.Diagnostics;

namespace ZabbixDR.Engine.Nodes.Local;

/// <summary>Command lines for cmd.exe.</summary>
internal static class WindowsShell
{
    private const string Script = ".ps1";
    private static readonly string[] s_builtIn = ["call", "cd", "copy", "echo", "for", "if", "set", "start", "type"];

    /// <summary>How to start a command line.</summary>
    /// <param name="line">The command line.</param>
    /// <param name="program">Its first word.</param>
    public static ProcessStartInfo Start(string line, string program)
    {
        // cmd.exe would open a PowerShell script in an editor.
        var host = IsScript(program) ? $"\"{ThisMachine.PowerShell}\" -NoProfile -NonInteractive -File " : "";

        // cmd.exe knows no backslash before a quote, which ArgumentList would add. With /s it removes only the outer
        // quotes, and with /d it runs no AutoRun command.
        return new ProcessStartInfo("cmd.exe", $"/d /s /c \"{host}{line}\"");
    }

    /// <summary>Whether cmd.exe would find a program. where.exe takes the drive of a full path for a pattern.</summary>
    /// <param name="program">Its name or path, with or without an extension.</param>
    /// <param name="variable">Reads an environment variable.</param>
    public static bool Has(string program, Func<string, string?> variable)
    {
        program = Environment.ExpandEnvironmentVariables(program);
        var isSearched = program.IndexOfAny(['\\', '/']) < 0 && !IsScript(program);
        var folders = (isSearched ? List("PATH") : []).Select(folder => folder.Trim('"')).Prepend("");
        var names = List("PATHEXT").Prepend("").Select(extension => program + extension);
        return s_builtIn.Contains(program, StringComparer.OrdinalIgnoreCase)
            || folders.Any(folder => names.Any(name => File.Exists(Path.Combine(folder, name))));

        string[] List(string name) => variable(name)?.Split(';', StringSplitOptions.RemoveEmptyEntries) ?? [];
    }

    private static bool IsScript(string program) => program.EndsWith(Script, StringComparison.OrdinalIgnoreCase);
}
