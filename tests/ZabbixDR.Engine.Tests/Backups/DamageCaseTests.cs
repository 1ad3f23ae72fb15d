using System.Text.Json;
using System.Text.Json.Nodes;
using ZabbixDR.Engine.Backups;
using ZabbixDR.Engine.PgBackRest.Config;
using ZabbixDR.Engine.PgBackRest.Info;
using ZabbixDR.Engine.PgBackRest.Output;
using ZabbixDR.Engine.PgBackRest.Repository;
using ZabbixDR.Engine.PgBackRest.Wal;
using ZabbixDR.Engine.Schedules;
using ZabbixDR.Engine.Tests.PgBackRest;
using ZabbixDR.Engine.Tests.Recovery.Targets;

namespace ZabbixDR.Engine.Tests.Backups;

/// <summary>One table of damage for the Verify job and Test-PgBackRestRepository -Full.</summary>
public sealed class DamageCaseTests : IDisposable
{
    private const string Ok = "status: ok";
    private const string Kept = "20260101-010000F";
    private const string Old = "20260301-010000F";
    private const string New = "20260308-010000F";

    private readonly StandInPrograms _programs = new();

    public void Dispose() => _programs.Dispose();

    [Theory]
    [InlineData("intact", false)]
    [InlineData("the only segment of a kept set", true)]
    [InlineData("the first segment of a set", true)]
    [InlineData("a middle segment of a set", true)]
    [InlineData("the last segment of the newest set", true)]
    [InlineData("a segment between two sets", true)]
    [InlineData("a segment before a failover", true)]
    [InlineData("the history of a timeline", true)]
    [InlineData("all WAL", true)]
    [InlineData("the folder of a kept set", true)]
    [InlineData("a manifest but not its copy", true)]
    [InlineData("the copy of a manifest", false)]
    [InlineData("all sets within the retention", true)]
    [InlineData("page errors in one set", false)]
    [InlineData("page errors in all recent sets", true)]
    [InlineData("the WAL that expired after a rollback and an upgrade", false)]
    [InlineData("the WAL of a kept set of an earlier database", true)]
    public void Both_reach_the_same_verdict_on_what_is_missing(string lost, bool fails)
    {
        var content = Content(lost switch
        {
            "the only segment of a kept set" => Usual().Lose(1, 2),
            "the first segment of a set" => Usual().Lose(1, 8),
            "a middle segment of a set" => Usual().Lose(1, 9),
            "the last segment of the newest set" => Usual().Lose(2, 18),
            "a segment between two sets" => Usual().Lose(2, 14),
            "a segment before a failover" => Usual().Lose(1, 11),
            "the history of a timeline" => Usual().LoseHistory(2),
            "the WAL that expired after a rollback and an upgrade" => Upgraded(),
            "the WAL of a kept set of an earlier database" => Upgraded(old => old.Lose(1, 2)),
            _ => Usual(),
        });
        content = lost switch
        {
            "all WAL" => content with { Archives = [] },
            "the folder of a kept set" => Without(content, $"{Kept}/backup.manifest", $"{Kept}/backup.manifest.copy"),
            "a manifest but not its copy" => Without(content, $"{Kept}/backup.manifest"),
            "the copy of a manifest" => Without(content, $"{Kept}/backup.manifest.copy"),
            "all sets within the retention" => content with { Backups = [content.Backups[0]] },
            "page errors in one set" => Changed(content, set => set with { HasPageErrors = set.Label == New }),
            "page errors in all recent sets" => Changed(content, set => set with { HasPageErrors = set.Label != Kept }),
            "a middle segment of a set" =>
                Changed(content, set => set.Label == Old ? set with { WalStop = "00000001000000000000000A" } : set),
            _ => content,
        };

        Assert.Equal((fails, fails), Verdicts(content));
    }

    [Theory]
    [InlineData($"{Ok}\n{Kept}/backup.manifest is missing or unusable, using copy", false)]
    [InlineData($"{Ok}\nbackup: {New}, status: in-progress, total files checked: 0, total valid files: 0", false)]
    [InlineData($"{Ok}\nbackup: {Old}, status: manifest missing, total files checked: 0, total valid files: 0", true)]
    [InlineData($"{Ok}\nbackup: {Old}, status: invalid, total files checked: 0, total valid files: 0", true)]
    [InlineData($"file missing '{Old}/pg_data/base/1/1249.zst'\nstatus: error", true)]
    [InlineData("No usable archive.info file\nstatus: error", true)]
    [InlineData("duplicate WAL '000000010000000000000009' for '17-1' exists, skipping\nstatus: error", true)]
    [InlineData(null, true)]
    public void Both_reach_the_same_verdict_on_the_log_of_verify(string? log, bool fails) => Assert.Equal(
        (fails, fails), Verdicts(Content(Usual()), log ?? Recording.Text("2.55.1", "verify-damaged.log")));

    [Theory]
    [InlineData(null, true)]
    [InlineData(1, false)]
    [InlineData(2, true)]
    public void Both_accept_the_gaps_of_retention_archive(int? sets, bool fails) =>
        Assert.Equal((fails, fails), Verdicts(Content(Usual().TrimBefore(New)), archive: sets));

    [Theory]
    [InlineData(true, false)]
    [InlineData(false, true)]
    public void Neither_misses_the_WAL_of_a_set_outside_the_history_in_service(bool isRecorded, bool fails)
    {
        var cluster = isRecorded ? Usual().InService(2) : Usual();

        Assert.Equal((fails, fails), Verdicts(Content(cluster.Set("20260309-010000F", 1, 30, 40))));
    }

    [Fact]
    public void Both_agree_on_the_loss_of_any_segment_after_a_failover_and_a_rollback()
    {
        static ArchivedCluster Cluster() => Usual().Fork(1, 2, 3).Write(3, 2, 40, 4).Fork(2, 15, 4).Write(4, 15, 50, 3);

        foreach (var segment in Content(Cluster()).Archives[0].Segments.Keys)
        {
            var (job, module) = Verdicts(Content(Cluster().Lose(segment.Timeline, segment.Number)));
            Assert.True(job == module, $"without {segment}, the job says {job} and the module says {module}");
        }
    }

    // With segments of 64 MB, 3F is the last one of a folder.
    [Theory]
    [InlineData("67108864", "")]
    [InlineData("16777216", "the WAL has a gap at 000000010000000000000040")]
    [InlineData("", "the size of the WAL segments cannot be read")]
    public void The_job_takes_the_segment_size_from_a_segment_if_no_set_tells_it(string size, string fault)
    {
        Write("size", size);
        var cluster = new ArchivedCluster().Write(1, 0, 0, 0x40).Write(1, 0x100, 0x40, 2).Set(New, 1, 0, 0);

        Assert.Equal(fault.Length > 0, Verdicts(Content(cluster)).Job);
        Assert.Contains(fault, Read("log"), StringComparison.Ordinal);
    }

    [Fact]
    public void The_job_reports_an_empty_mount_point_as_such()
    {
        Write("info", Recording.Text("2.55.1", "info-repository-missing.json"));

        Assert.True(JobFails());
        Assert.Contains("Check that its storage is mounted", Read("log"), StringComparison.Ordinal);
    }

    private static ArchivedCluster Usual() => new ArchivedCluster().Write(1, 1, 0, 12).Fork(1, 12, 2)
        .Write(2, 12, 12, 7).Set(Kept, 1, 2, 1).Set(Old, 1, 8, 7).Set(New, 2, 18, 18).ExpireBefore(Old);

    // The expiry leaves the WAL of the earlier database from its last set on, although that set is gone.
    private static ArchivedCluster Upgraded(Action<ArchivedCluster>? damage = null)
    {
        var cluster = new ArchivedCluster().Write(1, 1, 30, 5).Set(New, 1, 2, 31);
        cluster.Earlier = new ArchivedCluster().Write(1, 1, 0, 4).Set(Kept, 1, 2, 1).TrimBefore(Kept, Kept)
            .Lose(1, 3).Lose(1, 4).Fork(1, 2, 2).Write(2, 2, 10, 6).Lose(2, 2).Lose(2, 3).Lose(2, 4);
        damage?.Invoke(cluster.Earlier);
        return cluster;
    }

    private static RepositoryContent Content(ArchivedCluster cluster)
    {
        var content = cluster.Content();
        var files = content.Backups
            .SelectMany(set => new[] { $"{set.Label}/backup.manifest", $"{set.Label}/backup.manifest.copy" });
        return Changed(content, set => set with { IsOfEarlierDatabase = set.DatabaseId == 0 }) with
        {
            Manifests = files.ToDictionary(path => path, path => new RepositoryFile(path, 1, default)),
        };
    }

    private static RepositoryContent Changed(RepositoryContent content, Func<PgBackRestBackup, PgBackRestBackup> how) =>
        content with { Backups = [.. content.Backups.Select(how)] };

    private static RepositoryContent Without(RepositoryContent content, params string[] paths) =>
        content with { Manifests = content.Manifests.ExceptBy(paths, file => file.Key).ToDictionary() };

    // Recorded output with these sets. pgBackRest numbers the databases from 1.
    private static string InfoOf(RepositoryContent content, int shift)
    {
        var stanza = JsonNode.Parse(Recording.Text("2.55.1", "info.json"))![0]!;
        var sample = stanza["backup"]![0]!.ToJsonString();
        stanza["db"] = new JsonArray([.. Enumerable.Range(0, shift + 1).Select(_ => stanza["db"]![0]!.DeepClone())]);
        stanza["backup"] = new JsonArray([.. content.Backups.Select(set =>
        {
            var past = set.IsPastRetention ? """ "annotation":{"zabbixdr-past-retention":"y"}, """ : "";
            var own = $"\"annotation\":{JsonSerializer.Serialize(set.Annotations)},";
            var json = JsonNode.Parse(sample.Insert(1, set.Annotations.Count > 0 ? own : past))!;
            (json["label"], json["error"]) = (set.Label, set.HasPageErrors);
            json["database"]!["id"] = set.DatabaseId + shift;
            json["archive"] = new JsonObject { ["start"] = set.WalStart, ["stop"] = set.WalStop };
            json["lsn"] = new JsonObject { ["start"] = set.LsnStart, ["stop"] = set.LsnStop };
            return json;
        })]);
        return stanza.Root.ToJsonString();
    }

    private (bool Job, bool Module) Verdicts(RepositoryContent content, string log = Ok, int? archive = null)
    {
        var shift = content.Backups.Any(set => set.DatabaseId == 0) ? 1 : 0;
        var paths = new List<string>();
        foreach (var one in content.Archives)
        {
            var id = $"17-{one.DatabaseId + shift}";
            paths.AddRange(one.Segments.Keys.Select(segment => segment.Name(WalSegment.DefaultSize))
                .Select(name => $"{id}/{name[..16]}/{name}-{new string('a', 40)}.zst"));
            foreach (var timeline in one.Histories.Where(timeline => timeline > 1))
            {
                paths.Add($"{id}/{timeline:X8}.history");
                var lines = one.Ways[timeline].Forks.Select(fork => $"{fork.Parent}\t{fork.At}\tno target\n\n");
                Write($"{timeline:X8}.history", string.Concat(lines));
            }
        }

        Write("info", InfoOf(content, shift));
        Write("archive", string.Join('\n', paths));
        Write("backup", string.Join('\n', content.Manifests.Keys));
        Write("report", $"{log}\n");
        Write("conf", archive is null ? "" : $"[global]\nrepo1-retention-archive = {archive}\n");
        content = RepositoryAudit.InService(content with { Backups = HistoryRecord.Mark(content.Backups, null) }, null);
        var judge = new RepositoryAudit("zabbix", content, [], TimeSpan.Zero, ArchivedCluster.At(60));
        var checks = judge.Judge([new Retention(9, null, null) { Archive = archive }])
            .Concat(judge.Judge(VerifyReport.Read(log.Split('\n'))));
        return (JobFails(), checks.Any(check => check.Status == CheckStatus.Fail));
    }

    private bool JobFails()
    {
        _programs.Add(
            "on_files",
            "for path; do :; done; case $path in *.history) cat ${path##*/} ;; *) cat ${path%/*} ;; esac");
        var script = _programs.Add(
            "job",
            $"""
            set -u; cd {_programs.Folder}; log=log stanza=zabbix configuration=conf repository=1; : >log
            {JobPrograms.PgBackRestFunctions}
            segment_size() ( cat size 2>/dev/null )
            read_info() ( cat info )
            verify cat report >>log
            exit $failed
            """);
        var (code, _, error) = _programs.Run(["env", "LC_ALL=C", script]);
        Assert.Equal("", error);
        return code != 0;
    }

    private void Write(string name, string text) => File.WriteAllText(Path.Combine(_programs.Folder, name), text);

    private string Read(string name) => File.ReadAllText(Path.Combine(_programs.Folder, name));
}
