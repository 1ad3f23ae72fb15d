namespace ZabbixDR.Engine.Tests;

public sealed class AdvisedCommandTests
{
    [Theory]
    [InlineData("pg-siteA", "pg-siteA")]
    [InlineData("01", "'01'")]
    [InlineData("1e3", "'1e3'")]
    [InlineData("-Force", "'-Force'")]
    [InlineData("", "''")]
    [InlineData("a b;$c", "'a b;$c'")]
    [InlineData("o'neil", "'o''neil'")]
    [InlineData("o\u2019neil", "'o\u2019\u2019neil'")]
    public void PowerShell_reads_an_argument_as_text(string text, string written) =>
        Assert.Equal($"Get-DrNode {written}", $"{new CmdletCall("Get-DrNode").On(text)}");

    [Fact]
    public void An_argument_without_a_value_is_left_out() => Assert.Equal(
        "Undo-DrRun -Fenced A,'2' -Repository 2 -Timeout 60s -Confirm:$false; Get-DrRun | Format-List",
        new CmdletCall("Undo-DrRun").On(null).With("Force", false).With("Node", Array.Empty<string>())
            .With("Fenced", "A 2".Split(' ')).With("Repository", 2).With("Timeout", TimeSpan.FromMinutes(1))
            .With("Confirm", CmdletCall.Expression.SwitchOff)
            .Then(new CmdletCall("Get-DrRun").Into(new CmdletCall("Format-List"))).ToString());

    [Fact]
    public void A_word_of_a_program_is_never_splatted() =>
        Assert.Equal("ssh dr@a -n 50 '@all'", $"{new ProgramCall("a", ["ssh", "dr@a", "-n", "50", "@all"])}");
}
