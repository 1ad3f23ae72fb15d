using System.Net;
using ZabbixDR.Engine.Nodes;
using ZabbixDR.Engine.Nodes.Local;
using ZabbixDR.Engine.Nodes.Sudo;
using ZabbixDR.Engine.Patroni.Rest;

namespace ZabbixDR.Engine.Tests.Patroni;

public sealed class PatroniPasswordTests : IDisposable
{
    private const string Variable = "ZABBIXDR_TEST_PATRONI_PASSWORD";

    public PatroniPasswordTests() => Environment.SetEnvironmentVariable(Variable, "it is a secret");

    public void Dispose() => Environment.SetEnvironmentVariable(Variable, null);

    [Theory]
    [InlineData("10.0.0.1", AccessRoute.Direct, null, false)]
    [InlineData("10.0.0.1", AccessRoute.Direct, "/etc/ca.pem", true)]
    [InlineData("10.0.0.1", AccessRoute.Ssh, null, true)]
    [InlineData("local", AccessRoute.Direct, null, true)]
    public async Task The_password_is_sent_through_SSH_or_TLS_or_not_at_all(
        string address, AccessRoute via, string? caFile, bool isSent)
    {
        var node = new Node(
            new DrTopologyNode("pg-a", "A", address, null, [NodeRole.Postgres]),
            new AccessSettings(),
            new LocalTransport("pg-a"),
            BecomePassword.None);
        await using var _ = node;
        using var recorder = new Recorder();
        var settings = new PatroniSettings
        {
            Scope = "s",
            RestVia = via,
            RestCaFile = caFile,
            RestUser = "patroni",
            RestPassword = new SecretReference(SecretSource.Env, Variable),
        };
        using var rest = new PatroniRest(node, settings, recorder);
        var call = new PatroniCall(HttpMethod.Post, "restart", "Restarting", null, TimeSpan.FromSeconds(5));

        var (_, refusal) = await DrException.TryAsync(
            () => rest.SendAsync(call, ChangePermit.AfterConsent("a test"), CancellationToken.None));

        Assert.Equal(isSent ? ["Basic"] : [], recorder.Schemes);
        Assert.Equal(isSent ? null : "PatroniPasswordUnprotected", refusal?.Id);
    }

    private sealed class Recorder : HttpMessageHandler
    {
        public List<string?> Schemes { get; } = [];

        protected override Task<HttpResponseMessage> SendAsync(
            HttpRequestMessage request, CancellationToken cancellationToken)
        {
            Schemes.Add(request.Headers.Authorization?.Scheme);
            return Task.FromResult(new HttpResponseMessage(HttpStatusCode.OK) { Content = new StringContent("done") });
        }
    }
}
