using System.Net;

namespace ZabbixDR.TestCmdlets.Recording;

/// <summary>Hands on what only asks Patroni, and records and refuses what would change something.</summary>
internal sealed class RecordingHandler(string node, Action<string, string> record)
    : DelegatingHandler(new SocketsHttpHandler { UseProxy = false })
{
    protected override Task<HttpResponseMessage> SendAsync(
        HttpRequestMessage request, CancellationToken cancellationToken)
    {
        // The empty patch tries the login.
        if (request.Method == HttpMethod.Get
            || (request.Method == HttpMethod.Patch && request.Content?.Headers.ContentLength == "{}".Length))
        {
            return base.SendAsync(request, cancellationToken);
        }

        record(node, $"Patroni {request.Method} {request.RequestUri!.AbsolutePath}");
        return Task.FromResult(
            new HttpResponseMessage(HttpStatusCode.Forbidden) { Content = new StringContent("recorded and not done") });
    }
}
