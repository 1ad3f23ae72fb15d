using ZabbixDR.Tests.Hosting;

namespace ZabbixDR.Tests.Pipeline.Output;

/// <summary>A command may leave results off the screen only if no script can receive them.</summary>
public sealed class TypedAloneTests(TypedAloneTests.Fixture fixture) : IClassFixture<TypedAloneTests.Fixture>
{
    [Theory]
    [InlineData("Test-TypedAlone", true)]
    [InlineData("  Test-TypedAlone -Verbose", true)]
    [InlineData("$found = Test-TypedAlone", false)]
    [InlineData("$found = @(\nTest-TypedAlone)", false)]
    [InlineData("(Test-TypedAlone).Count", false)]
    [InlineData("Test-TypedAlone | ForEach-Object Length", false)]
    [InlineData("Test-TypedAlone -OutVariable found", false)]
    [InlineData("Test-TypedAlone > $null", false)]
    [InlineData("Test-TypedAlone `\n> $null", false)]
    [InlineData("$found = $ExecutionContext.InvokeCommand.InvokeScript('Test-TypedAlone')", false)]
    [InlineData("$found = . ([scriptblock]::Create('Test-TypedAlone'))", false)]
    [InlineData("$function:search = 'Test-TypedAlone'; $found = search", false)]
    public void Only_the_first_word_without_a_receiver_is_typed_alone(string typed, bool expected) =>
        Assert.Equal($"{expected}", Assert.Single(fixture.Session.Run(typed).Require().Warnings));

    public sealed class Fixture : IDisposable
    {
        public ModuleSession Session { get; } = Hosting.TestCmdlets.Open();

        public void Dispose() => Session.Dispose();
    }
}
