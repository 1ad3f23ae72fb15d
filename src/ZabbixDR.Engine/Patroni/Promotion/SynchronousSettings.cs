using System.Text.Json.Nodes;
using ZabbixDR.Engine.Patroni.Documents;

namespace ZabbixDR.Engine.Patroni.Promotion;

/// <summary>The settings of Patroni 5.0 that decide for which standbys a member waits once it is promoted.</summary>
/// <param name="keys">The cluster's keys in the DCS; null if they cannot be read.</param>
internal sealed class SynchronousSettings(DcsKeys? keys)
{
    public const string CrossSite = "synchronous_cross_site";

    private readonly JsonObject? _configuration = PatroniJson.Object(keys?.Configuration ?? "{}");

    /// <summary>The synchronous_standby_names that only a primary gets; null if there is none.</summary>
    public string? NamesForPrimary =>
        (_configuration?["postgresql"] as JsonObject)?["parameters_primary"] is JsonObject parameters
            ? parameters["synchronous_standby_names"]?.ToString()
            : null;

    /// <summary>Whether the sites of two members let one be synchronous for the other (postgresql/sync.py).</summary>
    public bool Allows(string primary, string standby) =>
        (_configuration?[CrossSite]?.ToString().ToLowerInvariant(), SiteOf(primary)) switch
        {
            ("local_only", [_, ..] own) => SiteOf(standby) == own,
            ("remote_only", [_, ..] own) => SiteOf(standby) is [_, ..] other && other != own,
            _ => true,
        };

    private string? SiteOf(string member) => keys?.SiteOf(member);
}
