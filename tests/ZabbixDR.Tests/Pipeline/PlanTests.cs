using ZabbixDR.Tests.Hosting;
using ZabbixDR.Tests.Views;

namespace ZabbixDR.Tests.Pipeline;

public sealed class PlanTests
{
    [Fact]
    public void What_is_done_where_and_what_is_lost_is_shown_last()
    {
        using var session = TestCmdlets.Open();
        var plan = Sample.Of(session.Run("[ZabbixDR.DrPlan]").As<Type>().Single());

        session.Run("param($plan) Invoke-TestPlan $plan -WhatIf", plan).Require();

        var lines = string.Join('\n', session.Shown).TrimEnd().Split('\n');
        Assert.Contains("  1. text: text", string.Join('\n', lines), StringComparison.Ordinal);
        Assert.Equal(
            [
                "text",
                "Does:     text.",
                "Undoes:   text",
                "          text",
                "Loses:    text",
                "Run:      text, on text; about 2 d 7 h in your earlier runs",
            ],
            lines[^6..]);
    }

    [Fact]
    public void A_recovery_in_braces_gives_its_plan_and_asks_nothing()
    {
        using var session = TestCmdlets.Open();
        var plan = Sample.Of(session.Run("[ZabbixDR.DrPlan]").As<Type>().Single());

        var run = session.Run("param($plan) (New-DrPlan { $plan | ForEach-Object { Invoke-TestPlan $_ } }).Id", plan);

        Assert.Equal(["text"], run.Require().As<string>());
        Assert.Empty(session.Shown);
    }

    [Fact]
    public void Outside_of_braces_a_recovery_asks_again()
    {
        using var session = TestCmdlets.Open();
        var plan = Sample.Of(session.Run("[ZabbixDR.DrPlan]").As<Type>().Single());

        session.Run("param($plan) $null = New-DrPlan { Invoke-TestPlan $plan }; Invoke-TestPlan $plan -WhatIf", plan)
            .Require();

        Assert.NotEmpty(session.Shown);
    }

    [Theory]
    [InlineData("Invoke-TestQuestion", "NotOnePlan", "they made no plan")]
    [InlineData("Invoke-TestPlan $plan; Invoke-TestPlan $plan", "NotOnePlan", "they made 2 plans")]
    [InlineData("1 | Write-TestFailure Precondition; Invoke-TestPlan $plan", "TestFailed", "a failure")]
    public void Anything_but_one_plan_is_an_error(string commands, string id, string why)
    {
        using var session = TestCmdlets.Open();
        var plan = Sample.Of(session.Run("[ZabbixDR.DrPlan]").As<Type>().Single());

        var run = session.Run($"param($plan) New-DrPlan {{ {commands} }}", plan);

        Assert.Empty(run.Output);
        Assert.StartsWith($"{id},", run.SingleError.FullyQualifiedErrorId, StringComparison.Ordinal);
        Assert.Contains(why, run.SingleError.Exception.Message, StringComparison.Ordinal);
    }

    [Theory]
    [InlineData("Invoke-TestQuestion -WhatIf:$false -Confirm:$false")]
    [InlineData("& (New-Module { function Ask { Invoke-TestQuestion -Confirm:$false } }) { Ask }")]
    public void Neither_a_switch_nor_the_function_of_a_module_lets_a_command_in_braces_change_anything(string command)
    {
        using var session = TestCmdlets.Open();
        var plan = Sample.Of(session.Run("[ZabbixDR.DrPlan]").As<Type>().Single());

        session.Run($"param($plan) $null = New-DrPlan {{ $script:answer = {command}; Invoke-TestPlan $plan }}", plan);

        Assert.DoesNotContain(true, session.Run("[bool]$script:answer").Require().As<bool>());
        Assert.True(session.Run(command).Require().As<bool>().Single());
    }

    [Fact]
    public void Nothing_else_in_braces_changes_anything()
    {
        using var session = TestCmdlets.Open();
        var plan = Sample.Of(session.Run("[ZabbixDR.DrPlan]").As<Type>().Single());

        session.Run(
            "param($plan) $null = New-DrPlan { $script:answer = Invoke-TestQuestion; Invoke-TestPlan $plan }", plan)
            .Require();

        Assert.False(session.Run("$script:answer").Require().As<bool>().Single());
    }
}
