using System.Text.Json;
using ZabbixDR.Engine.Recovery.Steps.Examination;

namespace ZabbixDR.Engine.Tests.Recovery.PointInTime;

/// <summary>What the user reads before the recovered data takes the place of the data in use.</summary>
public sealed class TableDifferenceTests
{
    [Fact]
    public void It_names_the_tables_that_come_back_or_get_lost_and_those_that_had_more_rows()
    {
        // From psql -XAtq on the lab, shortened: the table, its rows by ANALYZE, its rows by statistics.
        const string Then =
            """
            [{"Name" : "public.hosts", "Analyzed" : 405, "Live" : 0}, {"Name" : "public.items", "Analyzed" : 18326,
            "Live" : 0}, {"Name" : "public.history_text", "Analyzed" : 120, "Live" : 0}]
            """;
        const string Now =
            """
            [{"Name" : "public.hosts", "Analyzed" : 405, "Live" : 12}, {"Name" : "public.items", "Analyzed" : 18326,
            "Live" : 18300}, {"Name" : "public.\"a\nb|c\"", "Analyzed" : 0, "Live" : 3}]
            """;

        Assert.Equal(
            [
                "comes back: public.history_text",
                "gets lost:  public.\"a?b|c\"",
                "public.hosts: about 405 rows then, 12 now",
            ],
            Describe(Read(Then), Read(Now)));

        static DataSurvey Read(string json) => Survey(JsonSerializer.Deserialize<SurveyedTable[]>(json)!);
    }

    [Fact]
    public void Statistics_that_count_more_deleted_rows_than_they_know_give_no_negative_number() => Assert.Equal(
        ["public.b: about 9 rows then, 0 now"],
        Describe(
            Survey(new("public.a", 0, 0), new("public.b", 9, 0)),
            Survey(new("public.a", 0, -1), new("public.b", 9, -3))));

    [Fact]
    public void It_names_other_databases_and_their_tables()
    {
        SurveyedTable[] table = [new("public.t", 1, 1)];
        var then = new Dictionary<string, SurveyedTable[]?> { ["zabbix"] = table, ["grafana"] = [], ["shut"] = table };
        var now = new Dictionary<string, SurveyedTable[]?> { ["grafana"] = table, ["wiki"] = table, ["shut"] = null };

        Assert.Equal(
            ["comes back: database zabbix", "gets lost:  database wiki, grafana: public.t"],
            Describe(Survey() with { Tables = then }, Survey() with { Tables = now }));
    }

    [Fact]
    public void It_names_five_of_many_tables()
    {
        var then = Survey([.. Enumerable.Range(1, 8).Select(number => new SurveyedTable($"public.p{number}", 1, 1))]);

        Assert.Equal(
            ["comes back: public.p1, public.p2, public.p3, public.p4, public.p5 and 3 more"], Describe(then, Survey()));
    }

    [Fact]
    public void Partitions_and_chunks_count_for_their_table_and_a_compressed_chunk_has_lost_no_rows()
    {
        const string Chunk = "_timescaledb_internal._hyper_1_";
        SurveyedTable[] both = [new("public.log", 0, 0), new("public.history", 0, 0)];
        var then = Survey(
        [
            .. both, new("public.log_p1", 50, 0, "public.log"), new("public.log_p2", 50, 0, "public.log"),
            new($"{Chunk}1_chunk", 900, 0, "public.history", IsChunk: true),
            new("public.trends", 0, 0), new("public.trends_p1", 0, 0, "public.trends"),
        ]);
        var now = Survey(
        [
            .. both, new($"{Chunk}1_chunk", 0, 0, "public.history", IsChunk: true),
            new($"{Chunk}2_chunk", 0, 5, "public.history", IsChunk: true),
        ]);

        Assert.Equal(
            [
                "comes back: public.log (2 partitions), public.trends",
                "gets lost:  public.history (1 chunk)",
                "public.log: about 100 rows then, 0 now",
            ],
            Describe(then, now));
    }

    [Fact]
    public void A_queue_of_Zabbix_that_has_become_shorter_is_no_difference() => Assert.Empty(Describe(
        Survey(new SurveyedTable("public.housekeeper", 290, 0)),
        Survey(new SurveyedTable("public.housekeeper", 0, 21))));

    [Fact]
    public void A_partition_that_came_back_and_was_dropped_again_is_missing()
    {
        SurveyedTable table = new("public.log", 0, 0), partition = new("public.log_p1", 0, 0, "public.log");
        var notes = new ExaminedData(Survey(table, partition), Survey(table), "zabbix").Note(new(false, false));

        Assert.Empty(notes.MissingIn(Survey(table, partition), "zabbix"));
        Assert.Equal(["public.log (1 partition)"], notes.MissingIn(Survey(table), "zabbix"));
    }

    private static DataSurvey Survey(params SurveyedTable[] tables) =>
        new(new Dictionary<string, SurveyedTable[]?> { ["zabbix"] = tables }, new ZabbixSurvey(), []);

    private static IEnumerable<string> Describe(DataSurvey then, DataSurvey now) =>
        TableDifference.Describe(then, now, "zabbix").Select(finding => finding.Text);
}
