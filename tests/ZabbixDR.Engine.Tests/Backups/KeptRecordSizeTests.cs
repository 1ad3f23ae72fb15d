using ZabbixDR.Engine.Backups.Keeping;

namespace ZabbixDR.Engine.Tests.Backups;

public sealed class KeptRecordSizeTests
{
    [Fact]
    public void The_record_of_years_reaches_a_new_node_in_commands_that_fit_an_SSH_packet()
    {
        var lines = Enumerable.Range(0, 3000).Select(day => $"1 {1_800_000_000 + day} 1 20270109-025709F set expired");

        var commands = KeptRecord.Append("main", lines).ToList();

        Assert.Equal(lines, commands.SelectMany(command => command.Arguments.Skip(4)));
        Assert.All(commands, command => Assert.InRange(command.Arguments.Sum(one => one.Length + 3), 1, 32_000));
    }
}
