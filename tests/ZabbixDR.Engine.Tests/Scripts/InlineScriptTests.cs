using ZabbixDR.Engine.Tests.Nodes;

namespace ZabbixDR.Engine.Tests.Scripts;

/// <summary>ShellCheck sees the engine's shell scripts that are C# strings. .ci/run gives it the files.</summary>
[Trait("Category", "Slow")]
public sealed class InlineScriptTests
{
    // A directive in the script would change its text, which plans and Patroni's configuration store.
    private static readonly (string File, int Code, string Why)[] s_accepted =
    [
        ("ArchiveCommand.cs", 2086, "$new is a list of options"),
        ("RestoreCommand.cs", 2046, "find prints nothing, or one path without spaces"),
        ("StandaloneServer.cs", 2194, "PostgreSQL replaces %f with the name of the file"),
        ("StandaloneServer.cs", 2170, "the numbers of the timelines are filled in"),
        ("StdinSecrets.cs", 2163, "the line is an assignment"),
        ("TerminalLifeline.cs", 2034, "it reads only to see the end of the input"),
        ("MakeSeed.cs", 2154, "owner_of in as-owner.sh sets $owner"),
        ("GuardedNode.cs", 2034, "the check of a derived class uses $argument"),
        ("GuardedNode.cs", 2154, "the functions before the script hide its first assignment"),
        ("FencedNode.cs", 2154, "GuardedNode sets $argument"),
        ("SharedNode.cs", 2154, "GuardedNode sets $argument"),
        ("JobPrograms.cs", 1089, "a branch of scheduled-jobs.sh; JobProgramTests checks the whole program"),
        ("JobPrograms.cs", 2154, "scheduled-jobs.sh sets $failed"),
        ("InstallCommand.cs", 2034, "a later part of the same command uses $offered"),
        ("InstallCommand.cs", 2154, "an earlier part of the same command sets $offered"),
        ("InstallCommand.cs", 2086, "$offered is a list of packages"),
    ];

    [ProgramFact("shellcheck", "shellcheck")]
    public async Task Each_script_of_the_engine_passes_ShellCheck()
    {
        var findings = await ShellCheck.FindAsync(InlineScripts.InEngine());

        var accepted = s_accepted.Select(one => (one.File, one.Code)).ToList();
        var faults = findings.Where(finding => !accepted.Contains((finding.File, finding.Code))).ToList();
        Assert.True(faults.Count == 0, string.Join('\n', faults));
        Assert.Empty(accepted.Except(findings.Select(finding => (finding.File, finding.Code))));
    }

    [ProgramFact("shellcheck", "shellcheck")]
    public async Task A_new_script_with_an_unquoted_argument_is_reported()
    {
        var finding = Assert.Single(await ShellCheck.FindAsync(In("""Run("rm -rf $1");""")));

        Assert.Equal(("New.cs", 2086), (finding.File, finding.Code));
    }

    [Theory]
    [InlineData("""new Command("sh", "-c", "uname -n");""", "uname -n")]
    [InlineData("""const string S = "uname -n"; new Command("sh", ["-c", S, "sh"]);""", "uname -n")]
    [InlineData("""var a = "cd /; "; var b = "pwd"; new Command("sh", "-c", a + b);""", "cd /; pwd")]
    [InlineData("""const string A = "ls $1"; Run($"{A} | {tool} ${{2}}");""", "ls $1 | value ${2}")]
    [InlineData("""Run(string.Join("; ", "if true", "then echo $1", "fi"));""", "if true; then echo $1; fi")]
    [InlineData("Run($$\"\"\"\n    set -e\n    {{tool}} ${1}\n    \"\"\");", "set -e\nvalue ${1}")]
    public void A_script_is_found_with_its_parts_filled_in(string code, string script) =>
        Assert.Equal(script, Assert.Single(In(code)).Text);

    [Theory]
    [InlineData("""Ask("SELECT name FROM t WHERE id = $1");""")]
    [InlineData("""pattern.Replace(text, "a $1");""")]
    [InlineData("""Say("Use -Confirm:$false.");""")]
    [InlineData("""new Command("psql", "-c", "CHECKPOINT");""")]
    public void Other_text_is_not_taken_for_a_script(string code) => Assert.Empty(In(code));

    private static IReadOnlyList<InlineScript> In(string code) =>
        InlineScripts.In([("New.cs", $"class New {{ void M() {{ {code} }} }}")]);
}
