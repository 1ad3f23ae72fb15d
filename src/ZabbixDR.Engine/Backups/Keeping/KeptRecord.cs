using ZabbixDR.Engine.PgBackRest;
using ZabbixDR.Engine.PgBackRest.Keeping;

namespace ZabbixDR.Engine.Backups.Keeping;

/// <summary>
/// What the nodes know of the kept sets. pgBackRest drops a missing set from backup.info, and the storage cannot report
/// its own loss. The module and common-jobs.sh only append lines, and the newest line on a topic counts, on any node.
/// docs/guide/backups.md has the format.
/// </summary>
internal sealed partial class KeptRecord
{
    private const string SetTopic = "set";
    private const string ArchiveTopic = "archive";
    private const string None = "-";
    private const int LinesAtOnce = 200;
    private const string AppendScript =
        """umask 022 && mkdir -p "${1%/*}" && file=$1 && shift && printf '%s\n' "$@" >>"$file" """;

    private readonly Dictionary<(int Repository, string Label, string Topic), (long Time, string Value)> _facts = [];

    /// <param name="texts">The file of each node. A line that was cut short, or has a later format, is ignored.</param>
    public KeptRecord(params IEnumerable<string> texts)
    {
        var lines = texts.SelectMany(text => Line().Matches(text)).Select(match => match.Groups);
        foreach (var line in lines.OrderBy(line => Number(line[1].Value)))
        {
            // An expiry removes a protected set only if backup.info has lost the mark, or by a wrong clock.
            var key = ((int)Number(line[2].Value), line[3].Value, line[4].Value);
            if (line[5].Value != "expired" || !IsProtectedBeyond(key, None))
            {
                _facts[key] = (Number(line[1].Value), line[5].Value);
            }
        }
    }

    /// <summary>The lines that count.</summary>
    public IEnumerable<string> Lines => _facts.Select(
        fact => $"1 {fact.Value.Time} {fact.Key.Repository} {fact.Key.Label} {fact.Key.Topic} {fact.Value.Value}");

    /// <summary>The sets that have not expired, with only the properties that decide whether they are kept.</summary>
    public IEnumerable<PgBackRestBackup> Sets =>
        from fact in _facts
        let words = fact.Value.Value.Split(' ')
        where fact.Key.Topic == SetTopic && words.Length == 3
        let stop = DateTimeOffset.FromUnixTimeSeconds(Number(words[0]))
        select new PgBackRestBackup
        {
            Repository = fact.Key.Repository,
            Label = fact.Key.Label,
            Type = fact.Key.Label.EndsWith('F') ? PgBackRestBackupType.Full : PgBackRestBackupType.Incr,
            StartedAt = stop,
            StoppedAt = stop,
            Prior = words[1],
            Annotations = words[2] == None ? [] : new Dictionary<string, string> { [KeepMark.Key] = words[2] },
            Stanza = "",
            Source = "",
            PgBackRestVersion = "",
            DatabaseVersion = "",
            SystemIdentifier = "",
            DatabaseId = 0,
            DatabaseSize = 0,
            DatabaseBackupSize = 0,
            RepositoryBackupSize = 0,
            References = [],
        };

    /// <summary>Reads the file of each node that runs pgBackRest.</summary>
    public static async Task<(KeptRecord Record, List<NodeOutcome<string>> Nodes)> ReadAsync(
        DeploymentSession deployment, CancellationToken cancellation)
    {
        var (nodes, path) = (new List<NodeOutcome<string>>(), PathOf(deployment.PgBackRest.Stanza));
        var outcomes = RepositoryHost.AllWithPgBackRest(deployment).ForEachAsync(
            async (node, stop) =>
                await NodeFiles.ReadTextAsync(node, path, stop, user: null).ConfigureAwait(false) ?? "",
            NodeFanOut.DefaultThrottleLimit,
            cancellation);
        await foreach (var outcome in outcomes.ConfigureAwait(false))
        {
            nodes.Add(outcome);
        }

        return (new KeptRecord(nodes.Select(node => node.Value ?? "")), nodes);
    }

    /// <summary>Changes the record, and gives each node the lines that it lacks.</summary>
    /// <returns>One failure for each node that did not get them.</returns>
    public static async Task<IReadOnlyList<DrException>> ChangeAsync(
        DeploymentSession deployment, Action<KeptRecord> change, ChangePermit permit, CancellationToken cancellation)
    {
        var (record, nodes) = await ReadAsync(deployment, cancellation).ConfigureAwait(false);
        change(record);
        var failures = nodes.ConvertAll(node => node.Failure);
        foreach (var (node, text, _) in nodes.Where(node => node.Failure is null))
        {
            if (record.Lines.Except(text!.Split('\n')).ToList() is [_, ..] lines)
            {
                failures.Add((await DrException.TryAsync(() => WriteAsync(node, lines)).ConfigureAwait(false)).Failure);
            }
        }

        return [.. failures.OfType<DrException>()];

        async Task<INode> WriteAsync(INode node, List<string> lines)
        {
            var changing = await deployment.Nodes.ChangingAsync(node, permit, cancellation).ConfigureAwait(false);
            foreach (var append in Append(deployment.PgBackRest.Stanza, lines))
            {
                await changing.RunAsync(append, cancellation).ConfigureAwait(false);
            }

            return node;
        }
    }

    /// <summary>
    /// Notes on one node that full sets are about to expire, as a job does. Other sets are kept only by their marks. A
    /// full disk must not stop the expiry, so a failure is ignored.
    /// </summary>
    public static async Task NoteExpiryAsync(
        PgBackRestCommands commands, IChangingNode node, IEnumerable<(int Repository, string Label)> sets,
        CancellationToken cancellation)
    {
        var lines = sets.Where(set => set.Label.EndsWith('F'))
            .Select(set => $"1 {Clock.Now.ToUnixTimeSeconds()} {set.Repository} {set.Label} set expired").ToList();
        foreach (var append in commands.Repositories.Any(one => one.KeepsBackups) ? Append(commands.Stanza, lines) : [])
        {
            await DrException.TryAsync(() => node.RunAsync(append, cancellation)).ConfigureAwait(false);
        }
    }

    /// <summary>The time of the configuration archive that stays for a set; null if it never had one.</summary>
    public DateTimeOffset? ArchiveOf(PgBackRestBackup set) =>
        Get(set, ArchiveTopic) is { } time and not None ? DateTimeOffset.FromUnixTimeSeconds(Number(time)) : null;

    public bool IsAccepted(PgBackRestBackup set, KeptPart part) => Get(set, AcceptedTopic(part)) is not null;

    /// <summary>Whether the recorded mark is in effect, and the listed set has none or a shorter one.</summary>
    public bool HasLostMark(PgBackRestBackup set) =>
        IsProtectedBeyond((set.Repository, set.Label, SetTopic), MarkOf(set));

    public void Accept(PgBackRestBackup set, KeptPart part)
    {
        if (part == KeptPart.Mark)
        {
            Note(set, [], isMarkIntended: true);
        }
        else
        {
            Put(set, AcceptedTopic(part), "yes");
        }
    }

    /// <summary>Gives up the sets of a repository. pgBackRest's own expiry notes nothing.</summary>
    public void Forget(int repository) =>
        Sets.Where(set => set.Repository == repository).ToList().ForEach(set => Put(set, SetTopic, "off"));

    /// <summary>Notes a set that exists. An outdated retention cannot make the record forget it.</summary>
    /// <param name="archives">The times of the configuration archives.</param>
    /// <param name="isMarkIntended">Whether the user has just changed the mark. Only then can it get shorter.</param>
    public void Note(PgBackRestBackup set, IReadOnlyList<DateTimeOffset> archives, bool isMarkIntended = false)
    {
        if (HasLostMark(set) && !isMarkIntended)
        {
            return;
        }

        var (before, mark) = (Get(set, SetTopic), MarkOf(set));
        var now = $"{set.StoppedAt.ToUnixTimeSeconds()} {set.Prior ?? None} {mark}";
        Put(set, SetTopic, set.IsKept || before is not null ? now : null);
        if (set.IsKept && ArchiveOf(set) is null)
        {
            // As in ConfigurationRetention: the last archive before the set, or else the first one after it.
            var nearest = archives.OrderBy(time => (time > set.StoppedAt, (time - set.StoppedAt).Duration()));
            Put(set, ArchiveTopic, nearest.Select(time => $"{time.ToUnixTimeSeconds()}").FirstOrDefault());
        }
        else if (!set.IsKept && before != now && ArchiveOf(set) is not null)
        {
            Put(set, ArchiveTopic, None);
        }
    }

    private static string PathOf(string stanza) => $"/var/lib/zabbixdr/kept-{stanza}";

    /// <summary>The commands that append lines. A new node gets those of years, too many for one command.</summary>
    internal static IEnumerable<ChangingCommand> Append(string stanza, IEnumerable<string> lines) =>
        lines.Chunk(LinesAtOnce)
            .Select(some => new ChangingCommand("sh", ["-c", AppendScript, "sh", PathOf(stanza), .. some])
            {
                User = "root",
                Title = $"a script that appends to {PathOf(stanza)}",
            });

    private static string AcceptedTopic(KeptPart part) => $"accepted-{part}".ToLowerInvariant();

    private static long Number(string digits) => long.Parse(digits, CultureInfo.InvariantCulture);

    private static string MarkOf(PgBackRestBackup set) =>
        set.Annotations.ContainsKey(KeepMark.Key) ? TextOf(KeepMark.Of(set)?.Until) : None;

    private static string TextOf(DateTimeOffset? until) => new KeepMark(until, null).Annotations[0].Value;

    // As text, no mark sorts before all times, and "forever" after them.
    private bool IsProtectedBeyond((int, string, string) key, string mark) =>
        _facts.GetValueOrDefault(key).Value?.Split(' ') is [_, _, var recorded]
        && string.CompareOrdinal(recorded, mark) > 0 && string.CompareOrdinal(recorded, TextOf(Clock.Now)) > 0;

    private string? Get(PgBackRestBackup set, string topic) =>
        _facts.GetValueOrDefault((set.Repository, set.Label, topic)).Value;

    // A change must be newer than what it replaces, even if the clock of another host is ahead.
    private void Put(PgBackRestBackup set, string topic, string? value)
    {
        var key = (set.Repository, set.Label, topic);
        if (value is not null && value != Get(set, topic))
        {
            _facts[key] = (Math.Max(Clock.Now.ToUnixTimeSeconds(), _facts.GetValueOrDefault(key).Time + 1), value);
        }
    }

    [GeneratedRegex(@"(?m)^1 ([0-9]{1,11}) ([0-9]{1,3}) ([0-9FDI_-]+) (set(?= expired| off| [0-9]+ )|"
        + @"archive(?= [0-9-]+\n)|accepted-[a-z]+) (expired|off|yes|-|[0-9]{1,11}(?: [0-9FDI_-]+ [0-9a-zTZ:-]+)?)\n")]
    private static partial Regex Line();
}
