using System.Text.Json.Nodes;

namespace ZabbixDR.Engine.Patroni.Rest;

/// <summary>A request to Patroni's REST interface that changes something.</summary>
/// <param name="Method">The HTTP method.</param>
/// <param name="Path">The path, without a leading slash.</param>
/// <param name="Tried">The action, as a noun phrase for messages.</param>
/// <param name="Body">The body; null for none.</param>
/// <param name="TimeLimit">The longest wait for the answer.</param>
internal sealed record PatroniCall(HttpMethod Method, string Path, string Tried, JsonObject? Body, TimeSpan TimeLimit);
