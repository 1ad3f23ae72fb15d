using System.Collections;
using System.Reflection;
using ZabbixDR.Tests.Hosting;

namespace ZabbixDR.Tests.Views;

/// <summary>Export-Csv writes what ToString returns for each property.</summary>
public sealed class CsvTests
{
    [Fact]
    public void The_text_of_every_list_and_dictionary_is_its_values()
    {
        using var session = ModuleSession.Open();
        var model = session.Run("[ZabbixDR.DrRun].Assembly").Require().As<Assembly>().Single();
        var properties = (
            from type in model.GetExportedTypes()
            where type is { IsAbstract: false, IsGenericType: false }
            from property in type.GetProperties(BindingFlags.Public | BindingFlags.Instance)
            where property.PropertyType != typeof(string) && property.PropertyType.IsAssignableTo(typeof(IEnumerable))
            select (Type: type, Property: property)).ToList();

        var wrong = properties.Where(one => IsTypeName(one.Property.GetValue(Sample.Of(one.Type))))
            .Select(one => $"{one.Type.Name}.{one.Property.Name}").ToList();

        Assert.InRange(properties.Count, 80, int.MaxValue);
        Assert.True(
            wrong.Count == 0,
            $"Export-Csv would show a type name for {string.Join(", ", wrong)}. Declare an IReadOnlyList with "
            + "{ get => field.Listed(); init; }, and an IReadOnlyDictionary with "
            + "{ get; init => field = value.Listed(); }.");
    }

    [Theory]
    [InlineData("DrStatus")]
    [InlineData("DrRun")]
    [InlineData("DrReadinessSummary")]
    [InlineData("ZabbixHistoryRestore")]
    public void An_object_within_a_result_is_named_and_not_dumped(string type)
    {
        using var session = ModuleSession.Open();
        var result = session.Run($"[ZabbixDR.{type}]").Require().As<Type>().Single();

        var inner = result.GetProperties().Select(property => property.PropertyType)
            .Select(one => one.GenericTypeArguments.LastOrDefault(one))
            .Where(one => one.Assembly == result.Assembly && one.IsClass);

        Assert.NotEmpty(inner);
        Assert.All(inner, one => Assert.DoesNotContain(" = ", $"{Sample.Of(one)}", StringComparison.Ordinal));
    }

    [Theory]
    [InlineData("$list.ToString()", "etcd-1, etcd-2, pg")]
    [InlineData("([ZabbixDR.DrCheck]@{ Evidence = [string[]]('a, b', 'c') }).Evidence.ToString()", "a, b; c")]
    [InlineData("([ZabbixDR.DrCheck]@{}).Evidence.ToString()", "")]
    [InlineData("$list", "etcd-1 etcd-2 pg")]
    [InlineData("$list.Count, $list.Length, $list[0], $list[-1], $list[1..2]", "3 3 etcd-1 pg etcd-2 pg")]
    [InlineData("$list + 'x'", "etcd-1 etcd-2 pg x")]
    [InlineData("$list -contains 'PG'; 'x' -in $list; $list.Contains('pg'); $list.IndexOf('pg')", "True False True 2")]
    [InlineData("$list -like 'e*' -join '+'", "etcd-1+etcd-2")]
    [InlineData("$list.Where({ $_ -eq 'pg' }); $list.ForEach({ $_[0] }); $list.ToUpper()[2]", "pg e e p PG")]
    [InlineData("([string[]]$list).Count; $first, $rest = $list; $rest", "3 etcd-2 pg")]
    [InlineData("$s = [Management.Automation.PSSerializer]; $s::Deserialize($s::Serialize($list))[1]", "etcd-2")]
    [InlineData("$member.Tags.ToString(); $member.Tags.zone; $member.Tags.Keys", "zone=a a zone")]
    [InlineData("$member.Tags['x'] = 'y'; $member.Tags.x; $member.Tags -is [Collections.IDictionary]", "y True")]
    public void A_script_uses_them_as_any_list_or_dictionary(string script, string expected)
    {
        using var session = ModuleSession.Open();
        const string Given = """
            param($tags)
            $list = ([ZabbixDR.DrCheck]@{ Evidence = [string[]]('etcd-1', 'etcd-2', 'pg') }).Evidence
            $member = [ZabbixDR.PatroniMember]@{ Tags = $tags }
            """;

        var run = session.Run(
            $"{Given}\n\"$(& {{ {script} }} | ForEach-Object {{ $_ }})\"",
            new Dictionary<string, string> { ["zone"] = "a" });

        Assert.Equal([expected], run.Require().As<string>());
    }

    private static bool IsTypeName(object? value) =>
        value is not null && value.ToString() == value.GetType().ToString();
}
