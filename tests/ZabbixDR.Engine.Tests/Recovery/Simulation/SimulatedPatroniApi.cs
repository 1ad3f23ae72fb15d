using System.Net;
using System.Text.Json.Nodes;

namespace ZabbixDR.Engine.Tests.Recovery.Simulation;

/// <summary>The REST API of one simulated Patroni.</summary>
internal sealed class SimulatedPatroniApi(SimulatedNode node) : HttpMessageHandler
{
    private SimulatedDeployment World => node.Deployment;

    private SimulatedPatroni Patroni => World.Patroni;

    protected override async Task<HttpResponseMessage> SendAsync(
        HttpRequestMessage request, CancellationToken cancellationToken)
    {
        var body = request.Content is null ? null : await request.Content.ReadAsStringAsync(cancellationToken);
        lock (World.Life.Gate)
        {
            World.Life.Point();
            Patroni.GoOn();
            var (status, text) = SimulatedPatroni.Works(node)
                ? Answer($"{request.Method} {request.RequestUri!.AbsolutePath}", body)
                : throw new HttpRequestException(HttpRequestError.ConnectionError, "nothing listens there");
            return new HttpResponseMessage(status) { Content = new StringContent(text), RequestMessage = request };
        }
    }

    private (HttpStatusCode, string) Answer(string request, string? body) => request switch
    {
        "GET /patroni" => (HttpStatusCode.OK, Status()),
        "GET /cluster" => (HttpStatusCode.OK, Cluster()),
        "GET /config" => (HttpStatusCode.OK, Patroni.Settings.ToJsonString()),
        "PATCH /config" => Patch(JsonNode.Parse(body!)!.AsObject()),
        "GET /history" => (HttpStatusCode.OK, "[]"),
        "POST /switchover" => SwitchOver(JsonNode.Parse(body!)!),
        _ => throw new UnknownToSimulationException($"the request {request} to Patroni"),
    };

    private string Status() => new JsonObject
    {
        ["state"] = IsPrimary(node) ? "running" : "streaming",
        ["role"] = IsPrimary(node) ? "primary" : "replica",
        ["timeline"] = SimulatedPostgres.In(node)?.Timeline,
        ["patroni"] = new JsonObject { ["version"] = "4.0.7", ["scope"] = "zabbix-cluster" },
    }.ToJsonString();

    // A standby becomes synchronous only after it was seen without that role, so a run must wait for it.
    private string Cluster()
    {
        var members = World.With(NodeRole.Postgres).Where(SimulatedPatroni.Works).Select(JsonNode (member) =>
            new JsonObject
            {
                ["name"] = member.Name,
                ["role"] = RoleOf(member),
                ["state"] = IsPrimary(member) ? "running" : "streaming",
                ["timeline"] = SimulatedPostgres.In(member)?.Timeline,
                ["lag"] = 0,
            });
        var text = new JsonObject { ["members"] = new JsonArray([.. members]) }.ToJsonString();
        Patroni.ChooseSynchronous();
        return text;
    }

    private string RoleOf(SimulatedNode member) => member switch
    {
        _ when IsPrimary(member) => "leader",
        _ when Patroni.Synchronous == member => "sync_standby",
        _ => "replica",
    };

    private (HttpStatusCode, string) Patch(JsonObject patch)
    {
        Patroni.Patch(patch);
        World.Life.Point();
        return (HttpStatusCode.OK, Patroni.Settings.ToJsonString());
    }

    private (HttpStatusCode, string) SwitchOver(JsonNode body)
    {
        var (leader, candidate) = (World.Node((string)body["leader"]!), World.Node((string)body["candidate"]!));
        if (!IsPrimary(leader) || (Patroni.IsInSynchronousMode && Patroni.Synchronous != candidate))
        {
            return (HttpStatusCode.PreconditionFailed, "leader name does not match, or candidate is not synchronous");
        }

        if (Patroni.Synchronous != candidate)
        {
            World.Violate($"{candidate.Name} took over although it may lack commits");
        }

        World.Effect(node, "the primary was switched");
        Patroni.SwitchTo(candidate);
        World.Life.Point();
        World.Changed();
        World.Life.Point();
        return (HttpStatusCode.OK, $"Successfully switched over to \"{candidate.Name}\"");
    }

    private bool IsPrimary(SimulatedNode member) => Patroni.Primaries.Contains(member.Name);
}
