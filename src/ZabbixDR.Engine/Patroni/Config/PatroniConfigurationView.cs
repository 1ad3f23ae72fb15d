using System.Text.Json.Nodes;

namespace ZabbixDR.Engine.Patroni.Config;

/// <summary>The dynamic configuration as one member read it.</summary>
/// <param name="Node">The member's node.</param>
/// <param name="Document">The whole document.</param>
/// <param name="Configuration">The same as a record, with the pending restarts of every member that answered.</param>
public sealed record PatroniConfigurationView(INode Node, JsonObject Document, PatroniConfiguration Configuration);
