using System.Buffers;
using System.Globalization;
using System.Text;
using System.Text.Json.Nodes;
using ZabbixDR.Engine.Backups.Keeping;
using ZabbixDR.Engine.PgBackRest.Config;
using ZabbixDR.Engine.PgBackRest.Info;
using ZabbixDR.Engine.PgBackRest.Keeping;
using ZabbixDR.Engine.PgBackRest.Output;
using ZabbixDR.Engine.Tests.PgBackRest;

namespace ZabbixDR.Engine.Tests.Backups.Keeping;

/// <summary>The sets of one repository, and what pgBackRest would print about them.</summary>
internal sealed class ModelRepository(RepositorySettings settings)
{
    private static readonly string s_recorded = Recording.Text("2.55.1", "info.json");

    /// <summary>The settings of the session or job that works on the repository.</summary>
    public RepositorySettings Settings { get; set; } = settings;

    public List<ModelSet> Sets { get; } = [];

    public DateTimeOffset Now { get; set; }

    public bool HasWalRetention { get; set; }

    /// <summary>The text of pgbackrest.conf.</summary>
    public string Configuration { get; set; } = "";

    /// <summary>A set that is in the repository, but not in backup.info.</summary>
    public ModelSet? Unlisted { get; set; }

    /// <summary>The output of info, in the form of a recorded one.</summary>
    public string Info
    {
        get
        {
            var document = JsonNode.Parse(s_recorded)!;
            var sample = document[0]!["backup"]![0]!;
            document[0]!["backup"] = new JsonArray([.. Sets.Where(set => set != Unlisted).Select(ToJson)]);
            var first = document[0]!["db"]![0]!;
            var upgraded = first.DeepClone();
            upgraded["id"] = 2;
            document[0]!["db"] = new JsonArray(first.DeepClone(), upgraded);
            return document.ToJsonString(ModelSet.AsPgBackRest);

            JsonNode ToJson(ModelSet set) => set.ToJson(sample.DeepClone());
        }
    }

    /// <summary>The sets that the retention has passed. Those that do not count go with the older ones.</summary>
    public List<ModelSet> Due => DueBy(Retention.Of(Settings), set => set.Counts);

    /// <summary>The output of a dry run of expire with the settings.</summary>
    public string DryRun => DryRunWith([]);

    /// <summary>The same with the options of a command line.</summary>
    public string DryRunWith(IEnumerable<string> arguments)
    {
        var options = Retention.Of(Settings).Options(1).Concat(HasWalRetention ? ["--repo1-retention-archive=1"] : [])
            .Concat(arguments.Where(word => word.StartsWith("--repo1-retention-", StringComparison.Ordinal)))
            .GroupBy(word => word.Split('=')[0], (_, words) => words.Last());
        var begin = $"expire command begin 2.55.1: --dry-run {string.Join(' ', options)} --stanza=zabbix";

        // pgBackRest counts every set.
        var lines = DueBy(new ExpireReport([], []) { Options = begin }.RetentionOf(1), _ => true)
            .SelectMany(set => new[] { $"expire full backup {set.Label}", $"remove expired backup {set.Label}" })
            .Select(text => $"repo1: {text}").Prepend(begin)
            .Select(text => $"2026-11-29 12:55:12.477 P00   INFO: [DRY-RUN] {text}");
        var unlisted = $"2026-11-29 12:55:12.477 P00   WARN: [DRY-RUN] backup '{Unlisted}' found in repository added "
            + "to backup.info";
        return string.Join('\n', Unlisted is null ? lines : lines.Append(unlisted));
    }

    // As in src/command/expire/expire.c.
    private List<ModelSet> DueBy(Retention retention, Func<ModelSet, bool> counts)
    {
        var fulls = Sets.Where(set => set.Prior is null).ToList();
        var oldest = retention.Days is { } days
            ? fulls.Where(counts).LastOrDefault(set => set.Stop < Now.AddDays(-days))
            : fulls.Where(counts).ElementAtOrDefault(^retention.Full!.Value);
        var due = WithDependents(fulls.Where(set => set.Stop < oldest?.Stop));
        var diffs = Sets.Except(due).Where(set => set.Type != 'I').ToList();
        oldest = diffs.Where(counts).ElementAtOrDefault(^(retention.Diff ?? int.MaxValue));
        return WithDependents(due.Concat(diffs.Where(set => set.Type == 'D' && set.Stop < oldest?.Stop)));
    }

    public static RepositorySettings WithKeep(int? full = 2) =>
        new() { Type = RepositoryType.Posix, Path = "/backup", RetentionFull = full, RetentionKeep = true };

    public static DateTimeOffset TimeOf(string text) =>
        DateTimeOffset.Parse(text, CultureInfo.InvariantCulture, DateTimeStyles.AssumeUniversal);

    /// <summary>Adds a set that ends now. The type is F, D or I.</summary>
    public ModelSet Take(char type)
    {
        var prior = type switch
        {
            'F' => null,
            'D' => Sets.LastOrDefault(set => set.Prior is null),
            _ => Sets.LastOrDefault(),
        };
        Sets.Add(new ModelSet(prior is null ? 'F' : type, Now, prior));
        return Sets[^1];
    }

    public List<ModelSet> WithDependents(IEnumerable<ModelSet> sets)
    {
        var roots = sets.ToHashSet();
        return [.. Sets.Where(set => set.Chain.Any(roots.Contains))];
    }

    /// <summary>The sets as the module reads them.</summary>
    public IReadOnlyList<PgBackRestBackup> Read()
    {
        var document = InfoReader.All(new ReadOnlySequence<byte>(Encoding.UTF8.GetBytes(Info)), "node")[0];
        return KeptSets.Describe(HistoryRecord.Mark(InfoReader.Backups(document, "node"), null), [Settings], Now);
    }

    /// <summary>Records the settings, as an installation does. It may be interrupted after some sets.</summary>
    public ModelRepository Install(int most = int.MaxValue)
    {
        foreach (var changed in RecordRetention.ToChange(Settings, Read()).Take(most))
        {
            var annotations = Sets.Single(set => set.Label == changed.Label).Annotations;
            annotations.Remove(RetentionRecord.Key);
            if (RetentionRecord.Of(Settings) is { } record)
            {
                annotations[RetentionRecord.Key] = record.Text;
            }
        }

        return this;
    }

    public ExpiryPlan Plan() => new(1, Read(), ExpireReport.Read(DryRun.Split('\n')));
}
