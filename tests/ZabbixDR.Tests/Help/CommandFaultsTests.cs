using ZabbixDR.Tests.Architecture;

namespace ZabbixDR.Tests.Help;

public sealed class CommandFaultsTests
{
    [Theory]
    [InlineData("Get-DrNode |", "An empty pipe element is not allowed.")]
    [InlineData("if ($true) { Get-DrNodes }", "There is no Get-DrNodes")]
    [InlineData("Save-EtcdSnapshot -Top x", "Save-EtcdSnapshot has no -Top")]
    [InlineData("Invoke-PgBackRestBackup -Type Half", "Invoke-PgBackRestBackup -Type does not take Half")]
    public void A_command_that_cannot_be_typed_is_found(string code, string fault) =>
        Assert.Equal([fault], CommandFaults.Of(code, Staged.Exported));

    [Theory]
    [InlineData("Remove-DrLock", "needs -Node, -Reason")]
    [InlineData("Get-DrLock | Remove-DrLock", "needs -Reason")]
    [InlineData("Remove-DrLock pg-siteA -Reason", "-Reason has no value")]
    [InlineData("Remove-DrLock pg-siteA done", "has no position for done")]
    [InlineData("Restore-PgPointInTime -Latest -TargetXid 7", "has no parameter set with -TargetXid")]
    [InlineData("Restore-PgPointInTime -TargetXid soon", "-TargetXid does not take soon")]
    [InlineData("Test-DrReadiness -MaxBackupAge 1M", "-MaxBackupAge does not take 1M")]
    [InlineData("Invoke-PgBackRestBackup Half", "-Type does not take Half")]
    public void A_command_that_does_not_bind_is_found(string code, string fault) =>
        Assert.Contains(fault, Assert.Single(BindingFaults.Of(code, isComplete: true)), StringComparison.Ordinal);

    [Theory]
    [InlineData("Get-DrLock | Where-Object Run | Remove-DrLock -Reason 'Restored by hand'", true)]
    [InlineData("Restore-PgTable items $time -NewName old -Exclusive -Confirm:$false", true)]
    [InlineData("Remove-DrLock", false)]
    public void A_command_that_binds_has_no_fault(string code, bool isComplete) =>
        Assert.Empty(BindingFaults.Of(code, isComplete));
}
