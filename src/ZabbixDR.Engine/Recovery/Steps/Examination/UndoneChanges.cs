using ZabbixDR.Engine.Recovery.Targets;
using ZabbixDR.Engine.Recovery.Targets.Transactions;
using ZabbixDR.Engine.Zabbix;

namespace ZabbixDR.Engine.Recovery.Steps.Examination;

/// <summary>The changes of Zabbix's users that a recovery undoes, from the audit log of the database in use.</summary>
internal static partial class UndoneChanges
{
    private const int MostNames = 5;
    private const int MostLines = 100;

    // An entry is written before its transaction commits. survey-zabbix.sql has the same period.
    private static readonly TimeSpan s_beforeCommit = TimeSpan.FromMinutes(5);

    /// <summary>Lists them before the recovery, from the first lost commit on.</summary>
    public static Task<IReadOnlyList<string>> ReadAsync(
        INode primary, PostgresSettings server, RecoveryLoss loss, CancellationToken cancellation)
    {
        var lost = loss.Transaction is { } first ? new LostTransactions(first, []) : null;
        return ReadAsync(primary, server, loss.Since, entry => IsLost(entry, loss), lost, cancellation);
    }

    /// <summary>Lists those that the recovered data does not have.</summary>
    /// <param name="primary">The server in use.</param>
    /// <param name="server">The connection settings.</param>
    /// <param name="reached">The last commit of the recovered data; null if it is not known.</param>
    /// <param name="kept">What it has; null if that is not known.</param>
    public static Task<IReadOnlyList<string>> ReadAsync(
        INode primary, PostgresSettings server, DateTimeOffset? reached, ZabbixSurvey? kept,
        CancellationToken cancellation)
    {
        var known = kept?.LastRecordSets?.ToHashSet(StringComparer.Ordinal);
        return ReadAsync(primary, server, reached, IsMissing, kept?.Lost, cancellation);

        bool IsMissing(ZabbixAuditEntry entry) =>
            known is null ? entry.Time > reached : !known.Contains(entry.RecordSet);
    }

    /// <summary>Lists the audited changes after a time.</summary>
    public static async Task<IReadOnlyList<string>> SinceAsync(
        INode primary, PostgresSettings server, DateTimeOffset since, CancellationToken cancellation)
    {
        var schema = await ZabbixSchema.RequireAsync(primary, server, cancellation).ConfigureAwait(false);
        var (entries, _) = await new AuditLog(primary, server, schema).OfUsersAsync(since, cancellation)
            .ConfigureAwait(false);
        return Describe(entries.Where(one => one.Entry.Time > since));
    }

    /// <summary>Whether an entry is lost. Its time is rough, so near the target its transaction decides.</summary>
    internal static bool IsLost(ZabbixAuditEntry entry, RecoveryLoss loss) => entry.Time > loss.Since
        || (entry.Xid is { } own && loss.Transaction is { } first
            ? unchecked((int)(own - first)) >= 0
            : entry.Time.AddSeconds(1) > loss.Since);

    /// <summary>A line for each user, action and kind of object: "Admin disabled 3 hosts: a, b, c".</summary>
    internal static IReadOnlyList<string> Describe(IEnumerable<DetailedAuditEntry> entries)
    {
        var lines = entries.GroupBy(one => one.Entry.RecordSet).SelectMany(Chosen)
            .GroupBy(one => (one.Entry.User, Verb: VerbOf(one), one.Entry.Resource), one => one.Entry)
            .Select(same => $"{same.Key.User} {same.Key.Verb} {ZabbixWords.Objects([.. same], MostNames)}")
            .Select(line => SafeText.Of(line).Replace('\n', ' ')).ToList();
        return lines.Count > MostLines ? [.. lines.Take(MostLines), $"and {lines.Count - MostLines} more"] : lines;
    }

    // The damage that is to be undone may be in the audit log itself, so a failure must not prevent the recovery.
    private static async Task<IReadOnlyList<string>> ReadAsync(
        INode primary, PostgresSettings server, DateTimeOffset? since, Predicate<ZabbixAuditEntry> isUndone,
        LostTransactions? lost, CancellationToken cancellation)
    {
        if (since is not { } from)
        {
            return [];
        }

        var (lines, failure) = await DrException.TryAsync(ListAsync).ConfigureAwait(false);
        return lines ?? [$"not known: Zabbix's audit log cannot be read ({failure!.Finding.ReplaceLineEndings(" ")})"];

        async Task<IReadOnlyList<string>> ListAsync()
        {
            var schema = await ZabbixSchema.RequireAsync(primary, server, cancellation).ConfigureAwait(false);
            var (entries, isOff) = await new AuditLog(primary, server, schema)
                .OfUsersAsync(from - s_beforeCommit, cancellation).ConfigureAwait(false);
            var undone = Describe(entries.Where(one => isUndone(one.Entry)));

            // A compressed entry has no transaction, so its rows would pass for unaudited.
            if (lost is not null && entries.All(one => one.Entry.Xid is not null))
            {
                var audited = entries.Select(one => one.Entry.Xid!.Value);
                var others = UnauditedChanges.ReadAsync(new(primary, server, schema), lost, audited, cancellation);
                undone = [.. undone, .. await others.ConfigureAwait(false)];
            }

            return isOff ? [.. undone, "possibly more: Zabbix's audit log is disabled"] : undone;
        }
    }

    // Zabbix also logs what goes with an object, such as the items of a deleted host.
    private static IEnumerable<DetailedAuditEntry> Chosen(IEnumerable<DetailedAuditEntry> request)
    {
        var discovered = ZabbixWords.DiscoveredHosts([.. request.Select(one => one.Entry)]);
        return request.GroupBy(one => ZabbixWords.Rank(one.Entry, discovered)).MinBy(kind => kind.Key)!;
    }

    private static string VerbOf(DetailedAuditEntry one) => one.Entry.Action switch
    {
        ZabbixAuditAction.Add => "added",
        ZabbixAuditAction.Delete => "deleted",
        _ when StatusChange().Match(one.Details) is { Success: true } status =>
            status.Groups["new"].Value == "0" ? "enabled" : "disabled",
        _ => "updated",
    };

    // For these objects, 0 means enabled. A mass update logs the new value as it was sent: perhaps as a number.
    [GeneratedRegex("""\A\{"(?:host|item|trigger|action|mediatype)\.status":\["update","?(?<new>[01])[^:]*\z""")]
    private static partial Regex StatusChange();
}
