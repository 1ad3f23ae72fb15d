using System.Management.Automation;
using ZabbixDR.Tests.Hosting;

namespace ZabbixDR.Tests.Pipeline.Output;

public sealed class ErrorTests
{
    [Theory]
    [InlineData("InvalidInput", ErrorCategory.InvalidArgument)]
    [InlineData("Precondition", ErrorCategory.InvalidOperation)]
    public void What_could_not_be_tried_ends_the_pipeline(string kind, ErrorCategory category)
    {
        using var session = TestCmdlets.Open();

        var run = session.Run("1, 2 | Write-TestFailure $args[0]", kind);

        Assert.Empty(run.Output);
        Check(run.SingleError, category);
    }

    [Theory]
    [InlineData("'Try again.'", "Try again. Nothing was changed.")]
    [InlineData("'Run: Get-DrScenario'", "Run: Get-DrScenario\nNothing was changed.")]
    [InlineData("'', 'Try again.'", "Try again.")]
    public void A_refusal_ends_by_saying_that_nothing_was_changed_unless_the_command_has_changed_something(
        string objects, string end)
    {
        using var topology = new TopologyFile();
        using var session = TestCmdlets.Open();
        session.Run("Connect-DrDeployment $args[0]", topology.Path).Require();

        var error = session.Run($"{objects} | Invoke-TestRefusal").SingleError;

        Assert.Equal($"Testing failed: it is refused. {end}", error.Exception.Message);
    }

    [Fact]
    public void An_exception_of_the_runtime_has_an_id_and_says_what_was_being_done()
    {
        using var session = TestCmdlets.Open();

        var error = session.Run("1 | Write-TestFailure NoSuchKind").SingleError;

        Assert.StartsWith("InternalError,", error.FullyQualifiedErrorId, StringComparison.Ordinal);
        Assert.StartsWith("Running Write-TestFailure failed", error.Exception.Message, StringComparison.Ordinal);
    }

    [Theory]
    [InlineData("NotFound", ErrorCategory.ObjectNotFound)]
    [InlineData("Unreachable", ErrorCategory.ConnectionError)]
    [InlineData("Timeout", ErrorCategory.OperationTimeout)]
    [InlineData("Authentication", ErrorCategory.AuthenticationError)]
    [InlineData("Permission", ErrorCategory.PermissionDenied)]
    [InlineData("Busy", ErrorCategory.ResourceBusy)]
    [InlineData("DiskFull", ErrorCategory.ResourceUnavailable)]
    [InlineData("InvalidData", ErrorCategory.InvalidData)]
    [InlineData("Remote", ErrorCategory.NotSpecified)]
    public void One_items_failure_lets_the_others_continue(string kind, ErrorCategory category)
    {
        using var session = TestCmdlets.Open();

        var run = session.Run("1, 2 | Write-TestFailure $args[0]", kind);

        Assert.Equal([2], run.As<int>());
        Check(run.SingleError, category);
    }

    [Fact]
    public void A_failure_obeys_ErrorAction()
    {
        using var session = TestCmdlets.Open();

        Assert.IsType<ActionPreferenceStopException>(
            session.Run("1, 2 | Write-TestFailure Remote -ErrorAction Stop").Terminated);
        Assert.Empty(session.Run("1 | Write-TestFailure Remote -ErrorAction SilentlyContinue").Errors);
    }

    [Fact]
    public void A_prompt_that_nobody_can_answer_is_an_error_with_the_way_out()
    {
        using var session = TestCmdlets.Open();

        var error = session.Run("Invoke-TestQuestion -Confirm").SingleError;

        Assert.StartsWith("NobodyToAnswer,", error.FullyQualifiedErrorId, StringComparison.Ordinal);
        Assert.Equal(ErrorCategory.InvalidOperation, error.CategoryInfo.Category);
        Assert.Contains("-Confirm:$false", error.Exception.Message, StringComparison.Ordinal);
        Assert.Equal([true], session.Run("Invoke-TestQuestion -Confirm:$false").As<bool>());
    }

    private static void Check(ErrorRecord error, ErrorCategory category)
    {
        Assert.Equal("TestFailed,ZabbixDR.TestCmdlets.WriteTestFailureCommand", error.FullyQualifiedErrorId);
        Assert.Equal(category, error.CategoryInfo.Category);
        Assert.Equal("pg-siteA", error.TargetObject);
        Assert.Equal("Testing on pg-siteA failed: a failure. Nothing.", error.Exception.Message);
    }
}
