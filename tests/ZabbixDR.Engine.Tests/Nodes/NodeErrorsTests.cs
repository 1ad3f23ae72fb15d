using ZabbixDR.Engine.Nodes;
using ZabbixDR.Engine.Nodes.Processes;

namespace ZabbixDR.Engine.Tests.Nodes;

public sealed class NodeErrorsTests
{
    [Fact]
    public void An_error_carries_all_that_the_program_wrote_and_nothing_else()
    {
        var written = "tar: a: Cannot change ownership" + string.Concat(Enumerable.Repeat("\ntar: b: skipped", 10));

        var error = NodeErrors.From("pg-a", new ObservingCommand("tar"), new ProcessEnd(2, null), written, "me");

        Assert.DoesNotContain("Cannot change ownership", error.Message, StringComparison.Ordinal);
        Assert.Equal(written, error.ProgramError);
    }

    [Fact]
    public void An_error_keeps_its_data_when_its_text_is_extended()
    {
        var error = DrException.Of(DrErrorKind.Remote, null, "Mounting", "it failed", "Mount it.")
            .Advising(RepairCmdlets.Mount).OfProgram("mount.nfs: timed out");

        var extended = error.At("pg-a").With("Then resume.");

        Assert.Equal([RepairCmdlets.Mount], extended.AdvisedCmdlets);
        Assert.Equal("mount.nfs: timed out", extended.ProgramError);
    }
}
