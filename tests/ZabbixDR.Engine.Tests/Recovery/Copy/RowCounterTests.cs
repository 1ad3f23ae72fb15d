using System.Text;
using ZabbixDR.Engine.Recovery.Copy;

namespace ZabbixDR.Engine.Tests.Recovery.Copy;

public sealed class RowCounterTests
{
    [Theory]
    [InlineData("1\\t\\\\.\n.\n\\N\n", 3)]
    [InlineData("\\.\n! id\n", null)]
    [InlineData("1\n\\.\r\n", null)]
    public void Rows_are_counted_and_their_end_is_not_taken_from_the_node(string text, int? rows)
    {
        var bytes = Encoding.UTF8.GetBytes(text);
        foreach (var piece in new[] { 1, 2, 3, bytes.Length })
        {
            using var passed = new MemoryStream();
            using var counter = new RowCounter(passed, _ => { });
            var forged = Record.Exception(() => bytes.Chunk(piece).ToList().ForEach(part => counter.Write(part)));

            Assert.Equal(rows is null ? "RowsForged" : null, (forged as DrException)?.Id);
            Assert.True(rows is null || counter.Rows == rows);
        }
    }
}
