using System.Xml.Linq;
using ZabbixDR.Tests.Hosting;

namespace ZabbixDR.Tests.Views;

/// <summary>What a view shows of an object, it also shows of its copy from a job, a remote session or a file.</summary>
public sealed class ViewTests
{
    private static readonly XDocument s_format =
        XDocument.Load(Path.Combine(ModuleSession.RepositoryRoot, "src", "ZabbixDR", "ZabbixDR.Format.ps1xml"));

    public static TheoryData<string> Types => new(TypeNames);

    internal static IEnumerable<string> TypeNames =>
        s_format.Descendants("TypeName").Select(type => type.Value).Distinct();

    [Theory]
    [MemberData(nameof(Types))]
    public void A_copy_from_another_process_is_shown_as_the_original(string type)
    {
        using var session = ModuleSession.Open();
        var original = Sample.Of(session.Run("param($name) [type]$name", type).As<Type>().Single());
        const string Show = """
            param($object, $shown)
            $serializer = [Management.Automation.PSSerializer]
            $fromJob = $serializer::Deserialize($serializer::Serialize($object))
            $fromFile = $serializer::Deserialize($serializer::Serialize($object, 2))
            foreach ($one in $shown) { foreach ($it in $object, $fromJob, $fromFile) { "$($it | ForEach-Object ([scriptblock]::Create($one)))" } }
            """;
        var cells = Cells(type).ToArray();

        var texts = session.Run(Show, original, cells).Require().As<string>();

        Assert.NotEmpty(cells);
        Assert.All(
            texts.Chunk(3),
            (cell, index) => Assert.True(cell.Distinct().Count() == 1, $"{cells[index]}: {string.Join(" / ", cell)}"));
    }

    [Fact]
    public void A_status_stays_its_word_in_a_copy()
    {
        using var session = ModuleSession.Open();

        var numbers = session.Run("""
            $serializer = [Management.Automation.PSSerializer]
            foreach ($type in [ZabbixDR.DrRun].Assembly.GetExportedTypes()) {
                if ($type.IsEnum -and $serializer::Deserialize($serializer::Serialize([enum]::GetValues($type)[0], 2)) -isnot [string]) { $type.Name }
            }
            """);

        Assert.Empty(numbers.Require().As<string>());
    }

    // Widths that PowerShell takes from the first objects cut the later ones; a column that does not fit is left out.
    [Fact]
    public void A_table_has_fixed_widths_and_leaves_space_for_its_text_at_80_columns()
    {
        foreach (var table in s_format.Descendants("TableControl"))
        {
            var columns = table.Descendants("TableColumnHeader");
            var widths = columns.Select(column => (int?)column.Element("Width")).ToList();
            var name = table.Parent!.Element("Name")!.Value;
            Assert.True(widths.SkipLast(1).All(width => width is not null), $"{name} has a column without a width");
            Assert.True(widths[^1] is not null || widths.Sum() + widths.Count + 15 <= 80, $"{name} is too wide");
            Assert.True(table.Descendants("Wrap").Any(), $"{name} cuts its cells");
        }
    }

    // PowerShell cuts a column that fits only in part, even to one letter, and leaves out one without any room.
    [Theory]
    [InlineData(80)]
    [InlineData(90)]
    [InlineData(100)]
    [InlineData(120)]
    [InlineData(160)]
    public void A_column_is_shown_whole_or_not_at_all(int terminal)
    {
        foreach (var table in s_format.Descendants("TableControl"))
        {
            var room = terminal;
            foreach (var width in table.Descendants("Width").Select(width => (int)width).TakeWhile(_ => room > 0))
            {
                Assert.True(width <= room, $"{table.Parent!.Element("Name")!.Value} has a cut column");
                room -= width + 1;
            }
        }
    }

    [Theory]
    [InlineData("DrConfigurationPath", "Get-DrConfigurationPath")]
    [InlineData(
        "DrConfigurationBackup",
        "[ZabbixDR.DrConfigurationBackup]@{ Path = '/var/lib/archives/zabbix-config-prod-20260314T030000Z.tar.gz' }")]
    public void A_configuration_path_or_archive_takes_one_line_at_80_columns(string type, string script)
    {
        using var topology = new TopologyFile(role: "zabbix-server, proxy, frontend, repository");
        using var session = ModuleSession.Open(topology.Path);
        var table = s_format.Descendants("View").First(view => view.Element("Name")!.Value == $"ZabbixDR.{type}")
            .Element("TableControl")!;
        var widths = table.Descendants("Width").Select(width => (int)width).ToList();
        int[] room = [.. widths, 79 - widths.Sum() - widths.Count];
        var cells = table.Descendants("TableColumnItem").Select(item => item.Element("ScriptBlock")?.Value
            ?? $"$_.{item.Element("PropertyName")!.Value}");

        foreach (var (cell, width) in cells.Zip(room))
        {
            var texts = session.Run($"{script} | ForEach-Object {{ \"$({cell})\" }}").Require().As<string>();
            Assert.All(texts, text => Assert.InRange(text.Length, 0, width));
        }
    }

    [Theory]
    [InlineData("DrNode", "Name", "zabbix-node-siteA")]
    [InlineData("EtcdSnapshotFile", "Node", "zabbix-node-siteA")]
    [InlineData("EtcdSnapshotFile", "Revision", "1000000186")]
    [InlineData("EtcdSnapshotCheck", "Revision", "1000000186")]
    public void An_ordinary_value_takes_one_line(string type, string label, string value)
    {
        var column = s_format.Descendants("View").First(view => view.Element("Name")!.Value == $"ZabbixDR.{type}")
            .Descendants("TableColumnHeader").Single(header => header.Element("Label")!.Value == label);

        Assert.InRange(value.Length, 0, (int)column.Element("Width")!);
    }

    private static IEnumerable<string> Cells(string type) =>
        from view in s_format.Descendants("View")
        where view.Descendants("TypeName").Any(name => name.Value == type)
        from cell in view.Descendants()
        where cell.Name.LocalName is "PropertyName" or "ScriptBlock"
        select cell.Name.LocalName == "ScriptBlock" ? cell.Value : $"$_.{cell.Value}";
}
