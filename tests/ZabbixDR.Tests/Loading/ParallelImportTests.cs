using ZabbixDR.Tests.Hosting;

namespace ZabbixDR.Tests.Loading;

/// <summary>
/// Several runspaces of one process import the module, as under <c>ForEach-Object -Parallel</c>. The test has a new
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
                function Get-Status { [CmdletBinding()] param() [ZabbixDR.CheckStatus]::Pass }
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
}
