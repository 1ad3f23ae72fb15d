using Etcdserverpb;
using Grpc.Core;
using ZabbixDR.Engine.Etcd;
using ZabbixDR.Engine.Etcd.Health;
using ZabbixDR.Engine.Etcd.Transport;
using ZabbixDR.Engine.Nodes.Secrets;
using ZabbixDR.Engine.Tests.Recovery.Simulation;

namespace ZabbixDR.Engine.Tests.Etcd;

/// <summary>
/// A member that asks for a login on every call, as etcd does from 3.4.42, 3.5.28 and 3.6.9 on. Its refusals
/// are etcd's own texts.
/// </summary>
public sealed class EtcdLoginTests : IDisposable
{
    private const string Variable = "ZABBIXDR_TEST_ETCD_PASSWORD";

    // From the lab's etcd-1 (3.5.30) at /metrics, after its two companions were killed; only the lines that are read.
    // The quota is from before.
    private const string Alone =
        """
        etcd_server_has_leader 0
        etcd_server_id{server_id="3928570da11adac2"} 1
        etcd_server_is_learner 0
        etcd_server_proposals_applied_total 293
        etcd_server_proposals_committed_total 293
        etcd_server_quota_backend_bytes 2.147483648e+09
        etcd_server_version{server_version="3.5.30"} 1
        etcd_debugging_mvcc_current_revision 186
        etcd_mvcc_db_total_size_in_bytes 86016
        """;

    public EtcdLoginTests() => Environment.SetEnvironmentVariable(Variable, "s3cret");

    public void Dispose() => Environment.SetEnvironmentVariable(Variable, null);

    [Fact]
    public async Task A_call_that_is_refused_without_a_login_is_repeated_after_one()
    {
        var member = new Member();
        using var connection = await EtcdConnection.ToAsync(Target(member), default);

        await connection.StatusAsync(CancellationToken.None);
        await connection.AlarmsAsync(CancellationToken.None);

        Assert.Equal(["Status -", "Authenticate -", "Status token-1", "Alarm token-1"], member.Calls);
    }

    [Fact]
    public async Task A_token_that_etcd_has_forgotten_is_renewed()
    {
        var member = new Member();
        using var connection = await EtcdConnection.ToAsync(Target(member), default);
        await connection.LogInAsync(CancellationToken.None);
        member.ForgetTokens();

        await connection.StatusAsync(CancellationToken.None);

        Assert.Equal(["Authenticate -", "Status token-1", "Authenticate token-1", "Status token-2"], member.Calls);
    }

    [Fact]
    public async Task Without_a_password_the_refusal_is_the_error()
    {
        using var connection = await EtcdConnection.ToAsync(Target(new Member(), new EtcdSettings()), default);

        var failure = await Assert.ThrowsAsync<DrException>(() => connection.StatusAsync(CancellationToken.None));

        Assert.Equal("EtcdLoginMissing", failure.Id);
    }

    [Fact]
    public async Task A_member_without_a_quorum_is_there_and_its_metrics_say_how_much_it_holds()
    {
        var member = new Member { Metrics = Alone };

        var found = (await EndpointProbe.LookAsync(Target(member), CancellationToken.None)).Endpoint;

        Assert.Equal(["Status -"], member.Calls);
        Assert.Equal(
            (EtcdEndpointState.Unhealthy, "3.5.30", "3928570da11adac2"), (found.State, found.Version, found.MemberId));
        Assert.Equal(
            (293UL, 186L, false, 2147483648L), (found.RaftIndex, found.Revision, found.IsLearner, found.Quota));
        Assert.Contains("certificate with CN=root", found.Reason, StringComparison.Ordinal);
    }

    [Fact]
    public async Task A_login_that_times_out_at_a_member_that_answers_is_a_missing_quorum()
    {
        var member = new Member { Metrics = null, HasQuorum = false };

        var found = (await EndpointProbe.LookAsync(Target(member), CancellationToken.None)).Endpoint;

        Assert.Equal(EtcdEndpointState.Unhealthy, found.State);
        Assert.Contains("no quorum", found.Reason, StringComparison.Ordinal);
    }

    [Theory]
    [InlineData(0)]
    [InlineData(1)]
    public async Task A_member_that_answers_no_read_tells_whether_it_knows_a_leader(int leaders)
    {
        var member = new Member { Metrics = $"etcd_server_has_leader {leaders}\n", HasQuorum = false };

        var found = (await EndpointProbe.LookAsync(Target(member), CancellationToken.None)).Endpoint;

        Assert.Equal((EtcdEndpointState.Unhealthy, leaders == 1), (found.State, found.HasLeader));
    }

    // The answers of etcd 3.4.23.
    [Theory]
    [InlineData(StatusCode.FailedPrecondition, "authentication is not enabled", false)]
    [InlineData(StatusCode.InvalidArgument, "authentication failed, invalid user ID or password", true)]
    public async Task A_member_without_AuthStatus_tells_by_a_login_whether_it_needs_one(
        StatusCode code, string text, bool isOn)
    {
        var member = new Member { ToNobody = new Grpc.Core.Status(code, $"etcdserver: {text}") };
        using var connection = await EtcdConnection.ToAsync(Target(member), default);

        Assert.Equal(isOn, (await EtcdUsers.ReadAsync(connection, CancellationToken.None))?.AuthEnabled);
    }

    private static EtcdTarget Target(Member member, EtcdSettings? settings = null) => new(
        new DrTopologyNode("etcd-1", "A", "127.0.0.1", null, [NodeRole.Etcd]),
        settings ?? new EtcdSettings { User = "root", Password = new SecretReference(SecretSource.Env, Variable) },
        TimeSpan.FromSeconds(1),
        new SecretReader(null))
    {
        Wire = _ => new EtcdWire(member, new AnswerHandler(() => member.Metrics)),
    };

    private sealed class Member : CallInvoker
    {
        private int _token;
        private bool _forgotten;

        public List<string> Calls { get; } = [];

        public string? Metrics { get; init; } = "etcd_server_has_leader 1\n";

        public bool HasQuorum { get; init; } = true;

        public Grpc.Core.Status ToNobody { get; init; }

        public void ForgetTokens() => _forgotten = true;

        public override AsyncUnaryCall<TResponse> AsyncUnaryCall<TRequest, TResponse>(
            Method<TRequest, TResponse> method, string? host, CallOptions options, TRequest request)
        {
            var token = options.Headers?.GetValue("token");
            Calls.Add($"{method.Name} {token ?? "-"}");
            var answer = Answer(request, token);
            return new AsyncUnaryCall<TResponse>(
                answer is Grpc.Core.Status refusal
                    ? Task.FromException<TResponse>(new RpcException(refusal))
                    : Task.FromResult((TResponse)answer),
                Task.FromResult(new Metadata()),
                () => Grpc.Core.Status.DefaultSuccess,
                () => [],
                () => { });
        }

        public override TResponse BlockingUnaryCall<TRequest, TResponse>(
            Method<TRequest, TResponse> method, string? host, CallOptions options, TRequest request) =>
            throw new NotSupportedException();

        public override AsyncServerStreamingCall<TResponse> AsyncServerStreamingCall<TRequest, TResponse>(
            Method<TRequest, TResponse> method, string? host, CallOptions options, TRequest request) =>
            throw new NotSupportedException();

        public override AsyncClientStreamingCall<TRequest, TResponse> AsyncClientStreamingCall<TRequest, TResponse>(
            Method<TRequest, TResponse> method, string? host, CallOptions options) => throw new NotSupportedException();

        public override AsyncDuplexStreamingCall<TRequest, TResponse> AsyncDuplexStreamingCall<TRequest, TResponse>(
            Method<TRequest, TResponse> method, string? host, CallOptions options) => throw new NotSupportedException();

        private object Answer(object request, string? token)
        {
            if (request is AuthenticateRequest { Name.Length: > 0 })
            {
                _forgotten = false;
                return HasQuorum
                    ? new AuthenticateResponse { Token = $"token-{++_token}" }
                    : new Grpc.Core.Status(StatusCode.DeadlineExceeded, "");
            }

            return (token, request) switch
            {
                (_, AuthenticateRequest) => ToNobody,
                (_, AuthStatusRequest) => new Grpc.Core.Status(StatusCode.Unimplemented, "unknown method AuthStatus"),
                (_, AuthUserListRequest) => new AuthUserListResponse(),
                (null, _) => new Grpc.Core.Status(StatusCode.InvalidArgument, "etcdserver: user name is empty"),
                _ when _forgotten => new Grpc.Core.Status(StatusCode.Unauthenticated, "etcdserver: invalid auth token"),
                (_, AlarmRequest) => new AlarmResponse(),
                _ =>
                    new StatusResponse { Header = new ResponseHeader { MemberId = 1 }, Leader = 1, Version = "3.5.30" },
            };
        }
    }
}
