using System.Text.RegularExpressions;
using ZabbixDR.Tests.Hosting;

namespace ZabbixDR.Tests.Architecture;

/// <summary>What holds for each C# file of the repository.</summary>
public sealed class SourceTests
{
    private const int Columns = 120;
    private const string RawQuotes = "\"\"\"";
    private static readonly string[] s_folders = ["src", "tests"];

    [Fact]
    public void No_line_is_longer_than_120_columns()
    {
        var files = s_folders
            .Select(folder => Path.Combine(ModuleSession.RepositoryRoot, folder))
            .SelectMany(folder => Directory.EnumerateFiles(folder, "*.cs", SearchOption.AllDirectories))
            .Where(file => !file.Contains("/obj/", StringComparison.Ordinal));

        Assert.Empty(files.SelectMany(file => LongLines(File.ReadLines(file)).Select(number => $"{file}:{number}")));
    }

    [Fact]
    public void A_long_line_is_found_before_and_after_a_raw_string_and_not_in_it()
    {
        var wide = new string('x', Columns + 1);

        Assert.Equal([1, 5], LongLines([wide, RawQuotes, wide, RawQuotes, wide, RawQuotes + wide + RawQuotes]));
    }

    // In Turkish, I is not the upper case of i. A generated regular expression has the invariant culture by default.
    [Fact]
    public void No_match_or_comparison_depends_on_the_culture_of_the_user()
    {
        var ofCulture = new Regex(
            @"WildcardOptions\.IgnoreCase|(?<!Generated)Regex(\.\w+)?\(.*(\(\?i|IgnoreCase)|= RegexOptions\.IgnoreCase"
            + @"|\.To(Lower|Upper)\(|String(Comparer|Comparison)\.CurrentCulture|string\.Compare\([^,]+,[^,]+\)",
            RegexOptions.Singleline);
        var statements = Directory
            .EnumerateFiles(Path.Combine(ModuleSession.RepositoryRoot, "src"), "*.cs", SearchOption.AllDirectories)
            .Where(file => !file.Contains("/obj/", StringComparison.Ordinal))
            .SelectMany(file => File.ReadAllText(file).Split(";\n"))
            .Where(text => !text.Contains("CultureInvariant", StringComparison.Ordinal));

        Assert.DoesNotContain(statements, ofCulture.IsMatch);
    }

    // An arm of a switch only recognises the name, as in a user's cron job.
    [Theory]
    [InlineData("Psql.cs", """["/]psql"(?! =>)|psql -|Command\(\s*Psql\.Program|-XA|ON_ERROR_STOP|"--username""")]
    [InlineData("UnitProperties.cs", "\"show\",")]
    [InlineData("NameLookup.cs", "\"ahosts\"")]
    [InlineData("NodeClock.cs", "\\(\"date\",")]
    public void Only_one_file_names_the_options_of_a_program(string owner, string options)
    {
        var files = Directory
            .EnumerateFiles(Path.Combine(ModuleSession.RepositoryRoot, "src"), "*.cs", SearchOption.AllDirectories)
            .Where(file => Regex.IsMatch(File.ReadAllText(file), options));

        Assert.Equal([owner], files.Select(Path.GetFileName));
    }

    // Only the first may leave the read-only session, and only the second may change something within it.
    [Theory]
    [InlineData("OwnerCall.cs", "READ WRITE")]
    [InlineData("SwitchWalSegment.cs", @"pg_switch_wal[\s\S]*(ToObserving|\)\.ReadAsync)")]
    public void Two_files_are_the_exceptions_to_read_only_calls(string owner, string pattern) =>
        Only_one_file_names_the_options_of_a_program(owner, pattern);

    // The lines of a raw string are its text, which a break would change.
    private static IEnumerable<int> LongLines(IEnumerable<string> lines)
    {
        var isInRawString = false;
        foreach (var (index, line) in lines.Index())
        {
            var marks = line.Split(RawQuotes).Length - 1;
            if (line.Length > Columns && marks == 0 && !isInRawString)
            {
                yield return index + 1;
            }

            isInRawString ^= marks % 2 == 1;
        }
    }
}
