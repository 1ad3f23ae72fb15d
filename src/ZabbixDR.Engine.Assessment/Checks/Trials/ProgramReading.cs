using System.Text;
using System.Text.RegularExpressions;
using ZabbixDR.Engine.Etcd.Config;
using ZabbixDR.Engine.Nodes.Files;
using ZabbixDR.Engine.Nodes.Units;

namespace ZabbixDR.Engine.Checks.Trials;

/// <summary>What a program answered when it was started for its version.</summary>
/// <param name="Path">The program, as its unit or Patroni names it.</param>
/// <param name="ExitCode">The shell's 126 and 127 mean that it cannot be executed.</param>
/// <param name="Text">Its version line, or its error.</param>
internal sealed partial record ProgramReading(string Path, int ExitCode, string Text)
{
    private static readonly string s_script = NodeScript.Read("program-versions.sh", typeof(ProgramReading));
    private static readonly string[] s_searchPaths = ["PATH", "PYTHONPATH", "LD_LIBRARY_PATH"];

    /// <summary>The first version in the text, with three parts.</summary>
    public Version? Version => Parse(Text);

    public static Version? Parse(string? text)
    {
        var found = Number().Match(text ?? "");
        return found.Success ? new Version(Part(1), Part(2), Part(3)) : null;

        int Part(int group) => int.TryParse(found.Groups[group].Value, CultureInfo.InvariantCulture, out var n) ? n : 0;
    }

    /// <summary>The service's own program in a unit; null if a script or a container starts it.</summary>
    public static string? Of(UnitDefinition unit, string name) => unit.Command is [var program, ..]
        && UnixPath.Name(program).Replace("_pgsql", "", StringComparison.Ordinal) == name
        && !program.StartsWith("/etc/init.d/", StringComparison.Ordinal)
        ? program
        : null;

    /// <summary>The same for etcd, whose packaged units often put a shell around it.</summary>
    public static string? OfEtcd(UnitDefinition unit) =>
        EtcdCommandLine.Of(unit).Launcher is [var program] ? Of(unit with { Command = [program] }, "etcd") : null;

    /// <summary>Starts programs as an account, with the search paths among its variables.</summary>
    /// <exception cref="DrException">Those of <see cref="INode"/>.</exception>
    public static async Task<ProgramReading[]> ReadAsync(
        INode node,
        string account,
        IReadOnlyDictionary<string, string> variables,
        IReadOnlyList<string> programs,
        CancellationToken cancellation)
    {
        var paths = s_searchPaths.Where(variables.ContainsKey).Select(name => $"{name}={variables[name]}");
        var command = new ObservingCommand("env", [.. paths, "/bin/sh", "-c", s_script, "zabbixdr", .. programs])
        {
            User = account,
            Title = "a script that asks programs for their versions",
        };
        var printed = await node.RunAsync(command, cancellation).ConfigureAwait(false);
        var answers = Encoding.UTF8.GetString(printed.Bytes).Split('\0');
        return [.. programs.Select((program, index) =>
        {
            var parts = answers[index].Split(' ', 2);
            var (code, lines) = (int.Parse(parts[0], CultureInfo.InvariantCulture), parts[1].Split('\n'));

            // After a failure, Python and the dynamic loader have the cause in the last line.
            var line = code == 0 ? lines.FirstOrDefault(VersionLine().IsMatch, "") : lines[^1];
            return new ProgramReading(program, code, SafeText.Of(ShellLine().Replace(line, "")).Trim());
        })];
    }

    [GeneratedRegex(@"(?<![\w.])v?(\d{1,4})(?:\.(\d{1,4}))?(?:\.(\d{1,4}))?")]
    private static partial Regex Number();

    [GeneratedRegex(@"^zabbixdr: (line )?\d+: ")]
    private static partial Regex ShellLine();

    [GeneratedRegex(@"^[a-z][^:]*(: )?[0-9]+(\.[0-9]|beta|rc|devel)", RegexOptions.IgnoreCase)]
    private static partial Regex VersionLine();
}
