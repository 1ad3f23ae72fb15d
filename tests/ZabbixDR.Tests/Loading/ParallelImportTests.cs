using ZabbixDR.Tests.Hosting;

namespace ZabbixDR.Tests.Loading;

/// <summary>
/// Several runspaces of one process import the module, as under <c>ForEach-Object -Parallel</c>. Each test has a new
/// process, because only the first import changes what they share.
/// </summary>
public sealed class ParallelImportTests
{
    [Fact]
    public void Runspaces_that_import_at_the_same_time_all_have_the_module()
    {
        const string Script =
            """
            param($manifest)
            $work = '
                param($manifest, $start)
                $start.SignalAndWait()
                Import-Module $manifest -ErrorAction Stop
                function Get-Status { [CmdletBinding()] param() [ZabbixDR.ReadinessStatus]::Pass }
                Get-Status'
            $start = [Threading.Barrier]::new(4)
            $running = foreach ($i in 1..4) {
                $shell = [powershell]::Create([initialsessionstate]::CreateDefault2())
                $null = $shell.AddScript($work).AddArgument($manifest).AddArgument($start)
                @{ Shell = $shell; Result = $shell.BeginInvoke() }
            }
            foreach ($one in $running) { $one.Shell.EndInvoke($one.Result); $one.Shell.Streams.Error }
            """;

        Assert.Equal(["Pass", "Pass", "Pass", "Pass"], NewProcess.Run("", Script, ModuleSession.Manifest));
    }

    // No test can stop PowerShell while it fills its list of type accelerators. So this one asserts the two conditions
    // that keep an import out of that moment: the first leaves the list filled, and a later one does not write to it.
    [Fact]
    public void No_import_adds_a_type_accelerator_while_PowerShell_can_still_fill_its_list()
    {
        const string Script =
            """
            param($manifest)
            $field = [psobject].Assembly.GetType('System.Management.Automation.TypeAccelerators').
                GetField('s_allTypeAccelerators', 'Static, NonPublic')
            "filled before: $($null -ne $field.GetValue($null))"
            Import-Module $manifest
            $list = $field.GetValue($null)
            "filled after: $($null -ne $list -and $list.Remove('ZabbixDR.ReadinessStatus'))"
            $other = [powershell]::Create([initialsessionstate]::CreateDefault2())
            $other.AddCommand('Import-Module').AddArgument($manifest).Invoke()
            "written again: $($null -eq $list -or $list.ContainsKey('ZabbixDR.ReadinessStatus'))"
            """;

        Assert.Equal(
            ["filled before: False", "filled after: True", "written again: False"],
            NewProcess.Run("", Script, ModuleSession.Manifest));
    }
}
