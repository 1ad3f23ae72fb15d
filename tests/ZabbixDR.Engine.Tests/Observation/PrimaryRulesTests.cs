using ZabbixDR.Engine.Observation;
using ZabbixDR.Engine.Patroni;
using static ZabbixDR.Engine.Tests.Observation.SampleDeployment;

namespace ZabbixDR.Engine.Tests.Observation;

public sealed class PrimaryRulesTests
{
    private static readonly SampleDeployment s_healthy = new();

    [Theory]
    [InlineData("NodeTimedOut", false, true)]
    [InlineData("NodeTimedOut", true, false)]
    [InlineData("LoginShellHangs", false, false)]
    [InlineData("PostgresTimedOut", false, false)]
    public void A_write_passes_over_a_server_that_is_off_but_not_a_slow_one(string id, bool isConnected, bool passes)
    {
        var failure = DrException.Of(DrErrorKind.Timeout, B, "Asking", "no answer", "Wait.", id: id);
        failure = isConnected ? failure.AfterConnecting() : failure;
        var state = s_healthy.Where(B, server => WithoutPatroni(server) with { Facts = new(null, failure) });

        Assert.Equal(passes ? null : id, ((DrException?)Record.Exception(state.RequireNoLateWriter))?.Id);
    }

    [Theory]
    [InlineData(DrErrorKind.Busy)]
    [InlineData(DrErrorKind.Authentication)]
    public void A_write_does_not_pass_over_a_server_that_refuses_the_query(DrErrorKind kind)
    {
        var failure = DrException.Of(kind, B, "Asking", "refused", "Wait.");
        var state = s_healthy.Where(B, server => WithoutPatroni(server) with { Facts = new(null, failure) });

        Assert.Equal(kind, Assert.Throws<DrException>(state.RequireNoLateWriter).Kind);
    }

    [Fact]
    public void A_primary_is_verified_although_its_standby_is_off() =>
        Assert.Equal(A, ((DeploymentState)s_healthy.Without(B)).RequireProvenPrimary().Name);

    [Fact]
    public void A_writing_server_without_Patroni_is_the_primary_but_not_a_verified_one()
    {
        var state = s_healthy.Where(A, WithoutPatroni);

        Assert.Equal(A, state.RequireAtMostOnePrimary()?.Name);
        Assert.Equal("NoPrimary", Assert.Throws<DrException>(state.RequireProvenPrimary).Id);
    }

    [Fact]
    public void A_second_writer_is_found_without_its_Patroni()
    {
        var state = (s_healthy with { IsSplit = true }).Where(B, WithoutPatroni);

        Assert.Equal("SeveralPrimaries", Assert.Throws<DrException>(state.RequireProvenPrimary).Id);
        Assert.Equal("SeveralServersWrite", Assert.Throws<DrException>(() => state.RequireAtMostOnePrimary()).Id);
    }

    [Fact]
    public void A_silent_server_that_Patroni_calls_a_primary_may_be_a_second_one()
    {
        var state = (s_healthy with { IsSplit = true })
            .Where(B, server => server with { Facts = new(null, SampleAnswers.Silence) });

        Assert.Same(SampleAnswers.Silence, Assert.Throws<DrException>(state.RequireProvenPrimary));
    }

    [Fact]
    public void No_primary_has_the_kind_of_a_silent_server_s_failure()
    {
        var silent = Assert.Throws<DrException>(((DeploymentState)s_healthy.Without(A)).RequireProvenPrimary);
        var stopped = Assert.Throws<DrException>(
            ((DeploymentState)(s_healthy with { Stopped = [A] })).RequireProvenPrimary);

        Assert.Equal(("NoPrimary", DrErrorKind.Timeout), (silent.Id, silent.Kind));
        Assert.Equal(("NoPrimary", DrErrorKind.Precondition), (stopped.Id, stopped.Kind));
    }

    [Fact]
    public void A_silent_server_blocks_a_plan_unless_it_is_fenced()
    {
        DeploymentState state = s_healthy.Without(B);

        Assert.Same(SampleAnswers.Silence, Assert.Throws<DrException>(() => state.RequireAtMostOnePrimary()));
        Assert.Equal(A, state.RequireAtMostOnePrimary(B)?.Name);
    }

    [Fact]
    public void A_part_that_was_not_read_does_not_pass_for_an_empty_one()
    {
        var state = s_healthy.Where(all => all with { Parts = StateParts.ServerRoles, Nodes = [], Etcd = [] });

        Assert.Equal(A, state.RequireProvenPrimary().Name);
        Assert.Throws<InvalidOperationException>(() => state.Etcd);
        Assert.Throws<InvalidOperationException>(() => state.Patroni);
    }

    private static ServerReading WithoutPatroni(ServerReading server) =>
        server with { Patroni = PatroniView.Failed(server.Node, SampleAnswers.Silence) };
}
