using System.Text;
using ZabbixDR.Engine.Nodes.Streams;

namespace ZabbixDR.Engine.Tests.Nodes.Streams;

public sealed class LineStreamTests
{
    [Fact]
    public void Of_a_line_that_does_not_end_the_beginning_is_kept_and_the_next_is_whole()
    {
        var lines = new List<string>();
        using var stream = new LineStream(lines.Add);

        for (var part = 0; part < 100; part++)
        {
            stream.Write(Encoding.UTF8.GetBytes(new string('x', 10_000)));
        }

        stream.Write("\nsecond\r\nthird"u8);
        Assert.Equal([LineStream.Longest, 6], lines.Select(line => line.Length));

        stream.End();
        stream.End();
        Assert.Equal(["second", "third"], lines[1..]);
    }
}
