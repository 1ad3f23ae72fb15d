using ZabbixDR.Engine.Patroni.Documents;

namespace ZabbixDR.Engine.Patroni.Promotion;

/// <summary>Patroni's key /sync: the last leader, its synchronous standbys, and the quorum for a promotion.</summary>
/// <param name="Leader">The last leader.</param>
/// <param name="Standbys">The synchronous standbys; with <c>synchronous_mode: quorum</c>, those that may vote.</param>
/// <param name="Quorum">
/// With <c>synchronous_mode: quorum</c>, how many other voters a standby must reach before it is promoted; else 0.
/// </param>
internal sealed record PatroniSync(string? Leader, IReadOnlyList<string> Standbys, int Quorum)
{
    /// <summary>
    /// Parses <c>{"leader":"pg-1","sync_standby":"pg-2,pg-3","quorum":1}</c>; null where it names no member, as without
    /// synchronous mode.
    /// </summary>
    public static PatroniSync? Parse(string? json)
    {
        if (json is null)
        {
            return null;
        }

        using var document = JsonDocument.Parse(json);
        var root = document.RootElement;
        var standbys = (Text("sync_standby") ?? "")
            .Split(',', StringSplitOptions.RemoveEmptyEntries | StringSplitOptions.TrimEntries);
        var quorum = root.TryGetProperty("quorum", out var number) ? PatroniWords.Number(number.ToString()) ?? 0 : 0;
        var sync = new PatroniSync(Text("leader"), standbys, (int)quorum);
        return sync is { Leader: null, Standbys: [] } ? null : sync;

        string? Text(string name) => root.TryGetProperty(name, out var value) && value.ValueKind == JsonValueKind.String
            ? value.GetString()
            : null;
    }

    /// <summary>
    /// Why Patroni promotes none of the servers that answer; null where it may promote one. A standby must reach so
    /// many other voters that one of them has the last commit. The last leader needs no others (patroni/ha.py,
    /// _is_healthiest_node).
    /// </summary>
    /// <param name="answering">The names of the servers that answer.</param>
    public string? AgainstPromotion(IReadOnlyCollection<string> answering)
    {
        var voters = answering.Count(name => Standbys.Contains(name, StringComparer.OrdinalIgnoreCase));
        if (answering.Contains(Leader, StringComparer.OrdinalIgnoreCase) || voters > Quorum)
        {
            return null;
        }

        if (Quorum == 0)
        {
            var named = string.Join(", ", Standbys.Prepend(Leader).OfType<string>());
            return $"/sync names {named}, and a server that it does not name may lack commits";
        }

        return $"/sync requires that {Quorum + 1} of {string.Join(", ", Standbys)} answer, but only {voters} do: "
            + "those that do not answer may have commits that the others lack";
    }
}
