using ZabbixDR.Tests.Hosting;

namespace ZabbixDR.Tests.Pipeline.Parameters;

public sealed class ShortVerboseTests
{
    [Fact]
    public void In_every_cmdlet_v_is_short_for_Verbose()
    {
        const string Script = """
            foreach ($command in Get-Command -Module ZabbixDR -CommandType Cmdlet) {
                $name = $command.ResolveParameter('v').Name
                if ($name -notin 'V', 'Verbose') { "$command -$name" }
            }
            """;
        using var session = ModuleSession.Open();

        Assert.Empty(session.Run(Script).Require().As<string>());
    }

    [Theory]
    [InlineData("-v", "False")]
    [InlineData("-v -va", "True")]
    [InlineData("-v:$false", null)]
    [InlineData("-va", null)]
    public void In_an_undo_v_turns_verbose_output_on_and_not_ValuesOnly(string arguments, string? expected)
    {
        using var session = TestCmdlets.Open();

        var run = session.Run($"Undo-TestChange {arguments} 4>&1; Undo-TestChange 4>&1").Require();

        Assert.Equal(expected, run.Output.SingleOrDefault()?.ToString());
    }
}
