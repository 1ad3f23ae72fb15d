using System.Text.Json.Nodes;
using ZabbixDR.Engine.Patroni.Documents;
using ZabbixDR.Engine.Patroni.Rest;

namespace ZabbixDR.Engine.Patroni;

/// <summary>
/// The changes that one member's REST interface can make, against a permit. Every member throws
/// <see cref="DrException"/>: the meaning of Patroni's refusal (<see cref="PatroniRefusals"/>),
/// <c>PatroniAnswerLost</c> where it is not known whether the change was made, <c>PatroniUnreachable</c>,
/// <c>PatroniTimedOut</c>, <c>PatroniCertificateRefused</c>, and those of <see cref="INode"/>.
/// </summary>
public sealed class PatroniChanges
{
    // For a write to the DCS, which Patroni retries for retry_timeout, 10 s by default.
    private static readonly TimeSpan WriteLimit = TimeSpan.FromSeconds(30);
    private readonly PatroniRest _rest;
    private readonly ChangePermit _permit;

    internal PatroniChanges(PatroniRest rest, ChangePermit permit)
    {
        _rest = rest;
        _permit = permit;
    }

    /// <summary>The node whose Patroni is asked.</summary>
    public INode Node => _rest.Node;

    /// <summary>
    /// Changes the dynamic configuration of the whole cluster. Null removes a key; a mapping is merged.
    /// </summary>
    /// <returns>The configuration after the change.</returns>
    public async Task<JsonObject> PatchConfigurationAsync(JsonObject patch, CancellationToken cancellation)
    {
        var call = new PatroniCall(
            HttpMethod.Patch, "config", "Changing Patroni's dynamic configuration", patch, WriteLimit);
        var answer = await RequireAsync(call, cancellation).ConfigureAwait(false);
        return PatroniJson.Object(answer.Text) ?? throw PatroniRefusals.From(Node, call, answer);
    }

    /// <summary>Has the member run its next loop now. Each PATCH does that, even if it changes nothing.</summary>
    internal Task<JsonObject> WakeAsync(CancellationToken cancellation) =>
        PatchConfigurationAsync(new JsonObject { ["zabbixdr_no_such_key"] = null }, cancellation);

    /// <summary>Has the member reload its patroni.yml, which it does within its next loop.</summary>
    public Task ReloadAsync(CancellationToken cancellation) =>
        RequireAsync(new PatroniCall(HttpMethod.Post, "reload", "Reloading Patroni", null, WriteLimit), cancellation);

    /// <summary>Restarts PostgreSQL on the member and returns once it runs again.</summary>
    /// <param name="onlyPending">Whether to restart only where a setting requires it.</param>
    /// <param name="timeLimit">
    /// The longest wait. The time needed grows with what the shutdown's checkpoint writes and the start recovers.
    /// </param>
    /// <param name="cancellation">Ends the wait; the restart goes on.</param>
    /// <returns>False where no restart was pending.</returns>
    public async Task<bool> RestartAsync(bool onlyPending, TimeSpan timeLimit, CancellationToken cancellation)
    {
        JsonObject body = onlyPending ? new() { ["restart_pending"] = true } : [];
        var call = new PatroniCall(
            HttpMethod.Post, "restart", "Restarting PostgreSQL through Patroni", body, timeLimit);
        var answer = await _rest.SendAsync(call, _permit, cancellation).ConfigureAwait(false);
        return answer switch
        {
            { IsYes: true } => true,
            { Status: 503, Text: "restart conditions are not satisfied" } when onlyPending => false,
            _ => throw PatroniRefusals.From(Node, call, answer),
        };
    }

    /// <summary>
    /// Has the replica's data deleted and copied again by the methods of its patroni.yml. Patroni answers at once.
    /// </summary>
    /// <param name="force">Whether Patroni cancels what it is already doing with the member.</param>
    public Task ReinitializeAsync(bool force, CancellationToken cancellation)
    {
        const string Tried = "Reinitializing the replica through Patroni";
        var body = new JsonObject { ["force"] = force };
        return RequireAsync(new PatroniCall(HttpMethod.Post, "reinitialize", Tried, body, WriteLimit), cancellation);
    }

    /// <summary>Switches over, and returns once another member has the leader key.</summary>
    /// <param name="leader">The current leader.</param>
    /// <param name="candidate">The member that becomes the leader.</param>
    /// <param name="timeLimit">The longest wait. Patroni's own is twice loop_wait, or 20 s.</param>
    /// <param name="cancellation">Ends the wait; the switchover goes on.</param>
    public Task SwitchoverAsync(
        string leader, string candidate, TimeSpan timeLimit, CancellationToken cancellation)
    {
        var tried = $"Switching over from {leader} to {candidate} through Patroni";
        var body = new JsonObject { ["leader"] = leader, ["candidate"] = candidate };
        return RequireAsync(new PatroniCall(HttpMethod.Post, "switchover", tried, body, timeLimit), cancellation);
    }

    /// <summary>
    /// Makes a member the leader where there is none, whatever Patroni would say about its health, and returns once it
    /// has the leader key.
    /// </summary>
    /// <param name="candidate">The member that becomes the leader.</param>
    /// <param name="timeLimit">The longest wait. Patroni's own is twice loop_wait, or 20 s.</param>
    /// <param name="cancellation">Ends the wait; the failover goes on.</param>
    public Task FailoverAsync(string candidate, TimeSpan timeLimit, CancellationToken cancellation)
    {
        var tried = $"Failing over to {candidate} through Patroni";
        var body = new JsonObject { ["candidate"] = candidate };
        return RequireAsync(new PatroniCall(HttpMethod.Post, "failover", tried, body, timeLimit), cancellation);
    }

    private async Task<PatroniAnswer> RequireAsync(PatroniCall call, CancellationToken cancellation)
    {
        var answer = await _rest.SendAsync(call, _permit, cancellation).ConfigureAwait(false);
        return answer.IsYes ? answer : throw PatroniRefusals.From(Node, call, answer);
    }
}
