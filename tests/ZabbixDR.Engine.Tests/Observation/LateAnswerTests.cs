using System.Net;
using System.Net.Sockets;
using ZabbixDR.Engine.Checks;
using ZabbixDR.Engine.Checks.Readiness.Nodes;
using ZabbixDR.Engine.Deployment;
using ZabbixDR.Engine.Nodes;
using ZabbixDR.Engine.Nodes.Local;
using ZabbixDR.Engine.Nodes.Probes;
using ZabbixDR.Engine.Nodes.Sudo;
using ZabbixDR.Engine.Observation;
using ZabbixDR.Engine.Observation.Diagnosis;
using ZabbixDR.Engine.Patroni;
using ZabbixDR.Engine.Recovery.Steps.Hosts;
using ZabbixDR.Engine.Status;
using ZabbixDR.Engine.Tests.Nodes;
using ZabbixDR.Engine.Tests.Recovery.Simulation;

namespace ZabbixDR.Engine.Tests.Observation;

public sealed class LateAnswerTests
{
    private static readonly SampleDeployment s_healthy = new();

    [Fact]
    public void A_late_answer_of_the_database_is_an_unknown_state_and_no_fault()
    {
        var late = Timeout("PostgresTimedOut");

        var scenario = ScenarioRules.Of(
            s_healthy.Where(SampleDeployment.A, server => server with { HaNodes = new(null, late) }));

        Assert.Contains("is late, so it is not known", scenario.Title, StringComparison.Ordinal);
        Assert.Equal((false, late.Finding), (scenario.IsHealthy, scenario.Cause));
    }

    [Theory]
    [InlineData(0.9, 0.2, CheckStatus.Pass)]
    [InlineData(0.1, 0.8, CheckStatus.Pass)]
    [InlineData(-2.9, 2, CheckStatus.Error)]
    [InlineData(-3.1, 2, CheckStatus.Fail)]
    public void A_slow_answer_does_not_vouch_for_a_clock(double skew, double uncertainty, CheckStatus status)
    {
        var clock = new NodeClock(TimeSpan.FromSeconds(skew), TimeSpan.FromSeconds(uncertainty));

        var check = new NodeClockSkew().Evaluate(s_healthy.Topology.Nodes[0], clock, new CheckThresholds());

        Assert.Equal(status, check.Status);
    }

    [Theory]
    [InlineData("LoginShellHangs", "FencedNodeAnswers")]
    [InlineData("NodeTimedOut", "NodeTimedOut")]
    public async Task Neither_a_slow_login_nor_a_probe_that_no_node_ran_proves_a_fence(string id, string refusal)
    {
        var reach = new DeploymentReach(node => new UnseenNode(node, Timeout(id)), null!, null!, null!, null!);
        await using var deployment = DeploymentSession.Of(s_healthy.Topology, reach);

        var error = await Assert.ThrowsAsync<DrException>(
            () => FencedNodes.RequireOffAsync(deployment, [SampleDeployment.A], default));

        Assert.Equal(refusal, error.Id);
    }

    [Fact]
    public async Task A_failure_of_the_route_is_the_error_of_a_fence()
    {
        var failure = Timeout("NodeTimedOut").AfterConnecting().OfRoute();
        var reach = new DeploymentReach(node => new UnseenNode(node, failure), null!, null!, null!, null!);
        await using var deployment = DeploymentSession.Of(s_healthy.Topology, reach);

        Assert.Same(
            failure,
            await Record.ExceptionAsync(() => FencedNodes.RequireOffAsync(deployment, [SampleDeployment.A], default)));
    }

    [ProgramFact("bash", "bash")]
    public async Task The_probe_of_a_fence_finds_an_open_port_by_name_and_by_address()
    {
        using var listener = new TcpListener(IPAddress.Loopback, 0);
        listener.Start();
        var port = ((IPEndPoint)listener.LocalEndpoint).Port;
        var reach = new DeploymentReach(_ => LocalNode.Here(), null!, null!, null!, null!);
        await using var deployment = DeploymentSession.Of(s_healthy.Topology, reach);
        var find = (string host) => FencedMember.FindAnswerAsync(deployment, [new("a", [$"{host}:{port}"])], default);

        Assert.Equal($"here reaches localhost:{port}", (await find("localhost"))?.Seen);
        Assert.Equal($"here reaches 127.0.0.1:{port}", (await find("127.0.0.1"))?.Seen);
        listener.Stop();
        Assert.Null(await find("127.0.0.1"));
    }

    [Theory]
    [InlineData(true)]
    [InlineData(false)]
    public async Task A_login_is_late_only_after_a_connection(bool isConnected)
    {
        var failure = isConnected ? Timeout("NodeTimedOut").AfterConnecting() : Timeout("NodeTimedOut");
        var node = new UnseenNode(s_healthy.Nodes[0], failure) { SshEndpoint = null };
        using var deadline = new Deadline(TimeSpan.FromMinutes(2), default);

        var reading = await NodeReading.ReadAsync(s_healthy.Topology, node, deadline);

        Assert.Equal((isConnected, isConnected), (reading.IsOn, reading.IsLate));
    }

    [Fact]
    public async Task A_late_client_does_not_show_that_a_port_is_closed() => Assert.Null(await PortTrial.WhyClosedAsync(
        [new UnseenNode(s_healthy.Nodes[0], Timeout("LoginShellHangs"))], "127.0.0.1", 1, default));

    [Theory]
    [InlineData("SSH")]
    [InlineData("etcd")]
    [InlineData("Patroni")]
    [InlineData("PostgreSQL")]
    [InlineData("repository")]
    public void A_late_part_is_not_called_a_fault(string part)
    {
        var late = Timeout("AnswerLate");
        var state = part switch
        {
            "SSH" => s_healthy.WhereNode("etcd-1", node => node with { State = NodeState.Unreachable, IsLate = true }),
            "etcd" => s_healthy.Where(all => all with { Etcd = s_healthy.Without("etcd-1").Readings.Etcd }),
            "Patroni" => s_healthy.Where(
                SampleDeployment.B, server => server with { Patroni = PatroniView.Failed(server.Node, late) }),
            "PostgreSQL" => s_healthy.Where(SampleDeployment.A, server => server with { Facts = new(null, late) }),
            _ => s_healthy.Where(all => all with { Backups = new(null, late) }),
        };

        Assert.Matches($"{part}.* is late, so it is not known", ScenarioRules.Of(state).Title);
    }

    [Fact]
    public void An_early_answer_does_not_age_while_others_are_awaited()
    {
        var (early, etcd) = (SampleDeployment.Now, s_healthy.Without("etcd-1", "etcd-2", "etcd-3").Readings.Etcd);
        var answers = s_healthy.Where(SampleDeployment.A, one => one with
        {
            HaNodesAt = early,
            Patroni = one.Patroni with
            {
                At = early,
                Status = one.Patroni.Status! with { DcsLastSeen = early.ToUnixTimeSeconds() - 9 },
            },
        });

        var state = new DeploymentState(answers.Readings with { At = early.AddSeconds(18), Etcd = etcd });

        Assert.EndsWith("but it serves Patroni", ScenarioRules.Of(state).Title, StringComparison.Ordinal);
        Assert.Equal(new Situation(answers).LastWrite, new Situation(state).LastWrite);
    }

    [ProgramFact("sleep", "coreutils")]
    public async Task The_limit_of_a_command_grows_with_the_connect_timeout()
    {
        var access = new AccessSettings { ConnectTimeout = TimeSpan.FromSeconds(30) };
        await using var node = new Node(s_healthy.Nodes[0], access, new LocalTransport("here"), BecomePassword.None);
        var command = new ObservingCommand("sleep", "60") { TimeLimit = TimeSpan.FromMilliseconds(100) };

        var failure = await Assert.ThrowsAsync<DrException>(() => node.RunAsync(command, default));

        Assert.Matches("within 0.3 s$", failure.Finding);
    }

    private static DrException Timeout(string id) =>
        DrException.Of(DrErrorKind.Timeout, SampleDeployment.A, "Asking", "there was no answer", "Wait.", id: id);
}
