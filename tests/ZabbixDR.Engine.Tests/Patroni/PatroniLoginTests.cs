using System.Net;
using ZabbixDR.Engine.Patroni.Config;
using ZabbixDR.Engine.Patroni.Rest;
using ZabbixDR.Engine.Tests.Nodes;

namespace ZabbixDR.Engine.Tests.Patroni;

public sealed class PatroniLoginTests
{
    private static readonly DrTopologyNode s_node = new("a", "A", "local", null, [NodeRole.Postgres]);

    [Theory]
    [InlineData(HttpStatusCode.BadRequest, null)]
    [InlineData(HttpStatusCode.Unauthorized, "PatroniLoginRefused")]
    [InlineData(HttpStatusCode.Forbidden, "PatroniForbidden")]
    public async Task The_login_is_tried_with_an_empty_patch(HttpStatusCode answer, string? expected)
    {
        using var patroni = new Answering(answer);
        using var rest = new PatroniRest(new TextNode(s_node), new PatroniSettings { Scope = "s" }, patroni);

        var failure = await Record.ExceptionAsync(() => rest.TryLoginAsync(CancellationToken.None));

        Assert.Equal((expected, "PATCH /config {}"), (((DrException?)failure)?.Id, patroni.Asked));
    }

    [Theory]
    [InlineData("restapi: { listen: 'localhost:8008' }", null)]
    [InlineData("restapi: { authentication: { username: u, password: p } }", "PatroniLoginRefused")]
    [InlineData("restapi: { auth: 'u:p' }", "PatroniLoginRefused")]
    [InlineData("restapi: { certfile: /etc/rest.crt }", "PatroniLoginRefused")]
    public async Task The_file_of_a_stopped_Patroni_shows_what_the_topology_lacks(string text, string? expected)
    {
        var node = new TextNode(s_node, ("/p.yml", text));
        using var patroni = new Answering(HttpStatusCode.OK);
        using var rest = new PatroniRest(node, new PatroniSettings { Scope = "s" }, patroni);
        var file = await PatroniOnNode.ReadAsync(node, new("postgres", null), "/p.yml", CancellationToken.None);

        var failure = Record.Exception(() => rest.RequireLoginOf(file!, CancellationToken.None));

        Assert.Equal(expected, ((DrException?)failure)?.Id);
    }

    private sealed class Answering(HttpStatusCode status) : HttpMessageHandler
    {
        public string? Asked { get; private set; }

        protected override async Task<HttpResponseMessage> SendAsync(
            HttpRequestMessage request, CancellationToken cancellationToken)
        {
            var body = await request.Content!.ReadAsStringAsync(cancellationToken);
            Asked = $"{request.Method} {request.RequestUri!.AbsolutePath} {body}";
            return new HttpResponseMessage(status);
        }
    }
}
