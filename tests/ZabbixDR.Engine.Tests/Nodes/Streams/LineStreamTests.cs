using System.Text;
using ZabbixDR.Engine.Nodes;
using ZabbixDR.Engine.Nodes.Streams;

namespace ZabbixDR.Engine.Tests.Nodes.Streams;

public sealed class LineStreamTests
{
    [Fact]
    public void A_long_line_is_passed_on_whole()
    {
        var lines = new List<string>();
        using var stream = new LineStream(lines.Add, tooLong: null);

        for (var part = 0; part < 100; part++)
        {
            stream.Write(Encoding.UTF8.GetBytes(new string('x', 10_000)));
        }

        stream.Write("\nsecond\r\nthird"u8);
        Assert.Equal([1_000_000, 6], lines.Select(line => line.Length));

        stream.End();
        stream.End();
        Assert.Equal(["second", "third"], lines[1..]);
    }

    [Fact]
    public void A_line_beyond_the_limit_is_an_error()
    {
        using var stream = new LineStream(
            line => Assert.Fail($"{line.Length} characters were passed on"), () => new InvalidDataException());
        stream.Write(new byte[Node.OutputLimit]);

        Assert.Throws<InvalidDataException>(() => stream.Write("x\n"u8));
    }

    [Fact]
    public void A_line_of_a_log_beyond_the_limit_is_shortened_and_says_so()
    {
        var lines = new List<string>();
        using var stream = new LineStream(lines.Add, tooLong: null);

        stream.Write(Encoding.UTF8.GetBytes(new string('x', Node.OutputLimit)));
        stream.Write("x\nsecond\n"u8);

        Assert.Equal([$"{new string('x', 4096)}… (shortened from 64 MiB)", "second"], lines);
    }
}
