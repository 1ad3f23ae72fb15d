using ZabbixDR.Engine.PgBackRest.Output;

namespace ZabbixDR.Engine.Tests.PgBackRest;

public sealed class LastErrorTests
{
    [Fact]
    public void The_cause_on_the_next_line_belongs_to_the_error()
    {
        string[] log =
        [
            "ERROR: [103]: an older one",
            "ERROR: [104]: archive-push command encountered error(s):",
            "       repo1: [FileWriteError] unable to write: [28] No space left on device",
            "       HINT: is the disk full?",
            "2026-03-14 02:45:00 UTC [17] LOG:  archive command failed with exit code 104",
        ];

        var error = ConsoleLine.LastError(log)!;

        Assert.Equal(104, error.Code);
        Assert.EndsWith("error(s): " + log[2].Trim(), error.Text, StringComparison.Ordinal);
        Assert.Null(ConsoleLine.LastError(log[^2..]));
    }
}
