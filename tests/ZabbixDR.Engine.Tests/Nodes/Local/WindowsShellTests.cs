using ZabbixDR.Engine.Nodes.Local;

namespace ZabbixDR.Engine.Tests.Nodes.Local;

public sealed class WindowsShellTests
{
    [Theory]
    [InlineData(@"C:\Program Files\fence.exe", @"""""C:\Program Files\fence.exe"" A""")]
    [InlineData(@"C:\my hooks\Fence.PS1", @"""""pwsh"" -NoProfile -NonInteractive -File ""C:\my hooks\Fence.PS1"" A""")]
    public void A_command_line_keeps_its_quotes_and_a_script_gets_PowerShell(string program, string command) =>
        Assert.Equal($"/d /s /c {command}", WindowsShell.Start($"\"{program}\" A", program).Arguments);

    [Theory]
    [InlineData("{0}/fence.cmd", true)]
    [InlineData("{0}/fence", true)]
    [InlineData("fence", true)]
    [InlineData("ECHO", true)]
    [InlineData("{0}/notify.ps1", true)]
    [InlineData("notify.ps1", false)]
    [InlineData("{0}/other", false)]
    [InlineData("", false)]
    public void A_program_is_found_by_its_path_or_on_PATH_with_any_extension_of_PATHEXT(string program, bool isFound)
    {
        var folder = Directory.CreateTempSubdirectory().FullName;
        File.WriteAllText(Path.Combine(folder, "fence.cmd"), "");
        File.WriteAllText(Path.Combine(folder, "notify.ps1"), "");

        var found = WindowsShell.Has(
            program.Replace("{0}", folder, StringComparison.Ordinal),
            name => name == "PATH" ? $"/nowhere;\"{folder}\";" : ".exe;.cmd");

        Directory.Delete(folder, recursive: true);
        Assert.Equal(isFound, found);
    }
}
