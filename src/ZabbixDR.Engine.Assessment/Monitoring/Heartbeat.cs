using ZabbixDR.Engine.Nodes.Secrets;

namespace ZabbixDR.Engine.Monitoring;

/// <summary>
/// Calls the URL of a service that raises an alarm when the calls end. Whoever knows the URL can suppress that alarm,
/// so no message contains it.
/// </summary>
internal static class Heartbeat
{
    private static readonly TimeSpan s_timeLimit = TimeSpan.FromSeconds(15);

    /// <summary>Calls it.</summary>
    /// <param name="url">The URL. <c>{code}</c> in it becomes 0 if all is well, and else 1.</param>
    /// <param name="place">Where the URL is stored.</param>
    /// <param name="isWell">Whether the deployment is ready, and Zabbix took the results.</param>
    /// <exception cref="DrException"><c>HeartbeatFailed</c>.</exception>
    public static async Task CallAsync(Secret url, SecretReference place, bool isWell, CancellationToken cancellation)
    {
        var text = url.Reveal().Trim().Replace("{code}", isWell ? "0" : "1", StringComparison.Ordinal);
        if (!Uri.TryCreate(text, UriKind.Absolute, out var address) || address.Scheme is not ("http" or "https"))
        {
            throw HeartbeatFailed(place, "it is not a URL that begins with https:// or http://");
        }

        using var client = new HttpClient { Timeout = s_timeLimit };
        try
        {
            using var response = await client.GetAsync(address, HttpCompletionOption.ResponseHeadersRead, cancellation)
                .ConfigureAwait(false);
            if (!response.IsSuccessStatusCode)
            {
                throw HeartbeatFailed(place, $"it answers {(int)response.StatusCode}");
            }
        }
        catch (OperationCanceledException) when (!cancellation.IsCancellationRequested)
        {
            throw HeartbeatFailed(place, $"it did not answer within {Ages.Text(s_timeLimit)}");
        }
        catch (HttpRequestException error)
        {
            // The outer message has the address.
            var reason = error.InnerException?.GetBaseException().Message ?? $"{error.HttpRequestError}";
            throw HeartbeatFailed(place, reason);
        }
    }

    /// <error>The heartbeat URL is invalid, or did not answer with success.</error>
    private static DrException HeartbeatFailed(SecretReference place, string reason) => DrException.Of(
        DrErrorKind.Remote,
        null,
        $"Calling the heartbeat URL in {place}",
        reason,
        "Check the URL, and that the management host reaches its server.");
}
