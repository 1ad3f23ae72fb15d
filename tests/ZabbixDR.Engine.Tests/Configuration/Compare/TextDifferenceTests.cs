using System.Diagnostics;
using System.Text;
using FsCheck;
using FsCheck.Fluent;
using FsCheck.Xunit;
using ZabbixDR.Engine.Configuration.Compare;

namespace ZabbixDR.Engine.Tests.Configuration.Compare;

public sealed class TextDifferenceTests
{
    [Property(MaxTest = 300)]
    public Property Applied_to_the_old_text_it_gives_the_new_one()
    {
        // Few different lines, so that many stay the same.
        var lines = Gen.Elements("a", "b", "c", "", "d e").ListOf().Select(list => list.Prepend("first").ToList());
        return Prop.ForAll(lines.Zip(lines).ToArbitrary(), pair =>
        {
            var (old, changed) = pair;
            var shown = Of(Join(old), Join(changed));
            return old.SequenceEqual(changed) || Apply(old, shown!).SequenceEqual(changed);
        });
    }

    [Fact]
    public void A_changed_secret_is_a_changed_line_without_the_secret() =>
        Assert.Equal(
            "@@ -1,2 +1,2 @@\n-DBPassword=********\n+DBPassword=********\n DBName=zabbix",
            Of("DBPassword=old\nDBName=zabbix\n", "DBPassword=new\nDBName=zabbix\n"));

    [Fact]
    public void A_secret_or_binary_or_huge_file_shows_no_line()
    {
        Assert.Null(TextDifference.Of("/etc/zabbix/agent.psk", "1"u8.ToArray(), "2"u8.ToArray()));
        Assert.Null(TextDifference.Of("/etc/x", "1"u8.ToArray(), [0, 1]));
        Assert.Null(TextDifference.Of("/etc/x", "1"u8.ToArray(), new byte[TextDifference.Largest + 1]));
    }

    [Fact]
    public void Files_with_the_most_lines_without_a_common_line_take_a_moment()
    {
        static string Many(char letter) =>
            string.Concat(Enumerable.Range(0, TextDifference.MostLines).Select(number => $"{letter}{number:00000}\n"));
        var clock = Stopwatch.StartNew();

        Assert.NotNull(Of(Many('a'), Many('b')));

        Assert.True(clock.Elapsed < TimeSpan.FromSeconds(20), $"took {clock.Elapsed}");
    }

    [Fact]
    public void Control_characters_do_not_reach_the_terminal() =>
        Assert.Equal("@@ -1,1 +1,1 @@\n-x\n+?[31m", Of("x", "\u001b[31m"));

    private static string Join(IEnumerable<string> lines) => string.Concat(lines.Select(line => line + "\n"));

    private static string? Of(string before, string after) =>
        TextDifference.Of("/etc/x", Encoding.UTF8.GetBytes(before), Encoding.UTF8.GetBytes(after));

    private static IEnumerable<string> Apply(List<string> old, string shown)
    {
        var (result, at) = (new List<string>(), 0);
        foreach (var line in shown.Split('\n'))
        {
            if (line.StartsWith("@@ -", StringComparison.Ordinal))
            {
                var from = int.Parse(line[4..line.IndexOf(',', StringComparison.Ordinal)]) - 1;
                result.AddRange(old[at..from]);
                at = from;
            }
            else if (line[0] == '+')
            {
                result.Add(line[1..]);
            }
            else
            {
                Assert.Equal(old[at++], line[1..]);
                if (line[0] == ' ')
                {
                    result.Add(line[1..]);
                }
            }
        }

        return result.Concat(old[at..]);
    }
}
