using System.Net;
using Etcdserverpb;
using Google.Protobuf;
using Grpc.Core;

namespace ZabbixDR.Engine.Tests.Recovery.Simulation;

/// <summary>Answers the calls to one member of a simulated etcd. A call that it does not know fails the test.</summary>
/// <remarks>
/// Observed on the lab: a peer URL is added once, and the list tells no name
/// of a learner that has not started (EtcdMembershipTests, EtcdQuorumTests).
/// </remarks>
internal sealed class SimulatedEtcdCalls(SimulatedEtcd etcd, SimulatedNode node, Lifetime life, Action changed)
    : CallInvoker
{
    // Room that no test fills.
    private const string Metrics = "etcd_server_quota_backend_bytes 2e+09\n";

    private static readonly string[] s_changing =
    [
        nameof(DeleteRangeRequest),
        nameof(PutRequest),
        nameof(MemberAddRequest),
        nameof(MemberPromoteRequest),
        nameof(MemberRemoveRequest),
        nameof(AuthUserAddRequest),
        nameof(AuthUserGrantRoleRequest),
        nameof(AuthEnableRequest),
    ];

    public override AsyncUnaryCall<TResponse> AsyncUnaryCall<TRequest, TResponse>(
        Method<TRequest, TResponse> method, string? host, CallOptions options, TRequest request)
    {
        Task<TResponse> answer;
        lock (life.Gate)
        {
            life.Point();
            try
            {
                answer = Task.FromResult((TResponse)Answer(request));
            }
            catch (RpcException error)
            {
                answer = Task.FromException<TResponse>(error);
            }

            if (s_changing.Contains(request.GetType().Name))
            {
                changed();
                life.Point();
            }
        }

        return new AsyncUnaryCall<TResponse>(
            answer, Task.FromResult(new Metadata()), () => Grpc.Core.Status.DefaultSuccess, () => [], () => { });
    }

    /// <summary>What carries the member's metrics.</summary>
    public static HttpMessageHandler Web() => new AnswerHandler(() => Metrics);

    public override TResponse BlockingUnaryCall<TRequest, TResponse>(
        Method<TRequest, TResponse> method, string? host, CallOptions options, TRequest request) =>
        throw Unknown(method.FullName);

    public override AsyncServerStreamingCall<TResponse> AsyncServerStreamingCall<TRequest, TResponse>(
        Method<TRequest, TResponse> method, string? host, CallOptions options, TRequest request) =>
        throw Unknown(method.FullName);

    public override AsyncClientStreamingCall<TRequest, TResponse> AsyncClientStreamingCall<TRequest, TResponse>(
        Method<TRequest, TResponse> method, string? host, CallOptions options) => throw Unknown(method.FullName);

    public override AsyncDuplexStreamingCall<TRequest, TResponse> AsyncDuplexStreamingCall<TRequest, TResponse>(
        Method<TRequest, TResponse> method, string? host, CallOptions options) => throw Unknown(method.FullName);

    private EtcdState Own(bool serving)
    {
        // The etcd of a package listens only on localhost.
        var own = SimulatedEtcd.Running(node) is { IsOfPackage: false } running
            ? running
            : throw Failure(StatusCode.Unavailable, "nothing listens there");
        return !serving || etcd.AllServing.Contains(own)
            ? own
            : throw Failure(StatusCode.Unavailable, "etcdserver: no leader");
    }

    private object Answer(object request)
    {
        var own = Own(serving: request is not (StatusRequest or MemberListRequest { Linearizable: false }));
        var header = new ResponseHeader { MemberId = own.IdOf(node.Name), Revision = own.Revision };
        header.ClusterId = (uint)own.Cluster.Split(" of ")[0].GetHashCode(StringComparison.Ordinal);
        return request switch
        {
            StatusRequest => Describe(own, header),
            MemberListRequest => List(own, header),
            AlarmRequest => new AlarmResponse { Header = header },
            AuthStatusRequest => new AuthStatusResponse { Header = header, Enabled = own.RequiresLogin },
            AuthUserAddRequest user => AddUser(own, user.Name),
            AuthUserGrantRoleRequest grant => Grant(own, grant.Role),
            AuthEnableRequest => EnableAuthentication(own),
            MemberRemoveRequest remove => Remove(own, header, remove.ID),
            AuthUserListRequest => new AuthUserListResponse { Header = header, Users = { own.Users } },
            AuthUserGetRequest user => new AuthUserGetResponse { Header = header, Roles = { user.Name } },
            AuthRoleListRequest => new AuthRoleListResponse { Header = header },
            RangeRequest read => Read(own, header, read),
            PutRequest put => Put(own, header, put),
            DeleteRangeRequest delete => Delete(own, header, delete.Key.ToStringUtf8()),
            TxnRequest { Success: [{ RequestDeleteRange.Key: var key }] } =>
                new TxnResponse { Succeeded = Delete(own, header, key.ToStringUtf8()).Deleted > 0 },
            MemberAddRequest add => Add(own, header, new Uri(add.PeerURLs[0]).Host),
            MemberPromoteRequest promote => Promote(own, header, promote.ID),
            _ => throw Unknown(request.GetType().Name),
        };
    }

    private StatusResponse Describe(EtcdState own, ResponseHeader header) => new()
    {
        Header = header,
        Version = "3.5.16",
        IsLearner = own.Learners.Contains(node.Name),
        Leader = etcd.AllServing.Contains(own) ? own.IdOf(etcd.Voters(own).First().Name) : 0,
    };

    private MemberListResponse List(EtcdState own, ResponseHeader header)
    {
        var list = new MemberListResponse { Header = header };
        list.Members.AddRange(own.Voters.Union(own.Learners).Select(name => new Member
        {
            ID = own.IdOf(name),
            IsLearner = own.Learners.Contains(name),
            Name = etcd.Members.First(member => member.Name == name).Files.Data.Any(data => data.State == own)
                ? name
                : "",
            PeerURLs = { $"https://{name}:2380" },
            ClientURLs = { $"https://{name}:2379" },
        }));
        return list;
    }

    private static RangeResponse Read(EtcdState own, ResponseHeader header, RangeRequest read)
    {
        var range = new RangeResponse { Header = header };
        var key = read.Key.ToStringUtf8();
        var found = own.Keys.Where(one => one.Key == key
            || (key.EndsWith('/') && !read.RangeEnd.IsEmpty && one.Key.StartsWith(key, StringComparison.Ordinal)));
        range.Kvs.AddRange(found.Select(one => new Mvccpb.KeyValue
        {
            Key = ByteString.CopyFromUtf8(one.Key),
            Value = ByteString.CopyFromUtf8(one.Value),
        }));
        return range;
    }

    private static PutResponse Put(EtcdState own, ResponseHeader header, PutRequest put)
    {
        own.Revision++;
        own.Keys[put.Key.ToStringUtf8()] = put.Value.ToStringUtf8();
        return new PutResponse { Header = header };
    }

    private static DeleteRangeResponse Delete(EtcdState own, ResponseHeader header, string key)
    {
        own.Revision++;
        return new DeleteRangeResponse { Header = header, Deleted = own.Keys.Remove(key) ? 1 : 0 };
    }

    private static MemberAddResponse Add(EtcdState own, ResponseHeader header, string name)
    {
        if (own.Voters.Contains(name) || !own.Learners.Add(name))
        {
            throw Failure(StatusCode.FailedPrecondition, "etcdserver: Peer URLs already exists");
        }

        return new MemberAddResponse { Header = header };
    }

    private MemberPromoteResponse Promote(EtcdState own, ResponseHeader header, ulong id)
    {
        var learner = etcd.Members.First(member => own.IdOf(member.Name) == id);
        if (SimulatedEtcd.Running(learner) != own)
        {
            throw Failure(
                StatusCode.FailedPrecondition,
                "etcdserver: can only promote a learner member which is in sync with leader");
        }

        own.Learners.Remove(learner.Name);
        own.Voters.Add(learner.Name);
        return new MemberPromoteResponse { Header = header };
    }

    private static MemberRemoveResponse Remove(EtcdState own, ResponseHeader header, ulong id) =>
        own.Remove(id)
            ? new MemberRemoveResponse { Header = header }
            : throw Failure(StatusCode.NotFound, "etcdserver: member not found");

    private static AuthUserAddResponse AddUser(EtcdState own, string name)
    {
        own.Users = own.Users.Contains(name)
            ? throw Failure(StatusCode.FailedPrecondition, "etcdserver: user name already exists")
            : [.. own.Users, name];
        return new AuthUserAddResponse();
    }

    private static AuthUserGrantRoleResponse Grant(EtcdState own, string role)
    {
        own.HasRootRole |= role == "root";
        return new AuthUserGrantRoleResponse();
    }

    private static AuthEnableResponse EnableAuthentication(EtcdState own)
    {
        own.RequiresLogin = own.HasRootRole
            ? true
            : throw Failure(StatusCode.FailedPrecondition, "etcdserver: root user does not have root role");
        return new AuthEnableResponse();
    }

    private static RpcException Failure(StatusCode code, string detail) => new(new Grpc.Core.Status(code, detail));

    private static UnknownToSimulationException Unknown(string call) => new($"the call {call} to etcd");
}

/// <summary>Answers each request of HTTP with a text; null for nothing listens.</summary>
internal sealed class AnswerHandler(Func<string?> answer) : HttpMessageHandler
{
    protected override Task<HttpResponseMessage> SendAsync(
        HttpRequestMessage request, CancellationToken cancellationToken) =>
        answer() is { } text
            ? Task.FromResult(new HttpResponseMessage(HttpStatusCode.OK)
            {
                Content = new StringContent(text),
                RequestMessage = request,
            })
            : throw new HttpRequestException(HttpRequestError.ConnectionError, "nothing listens there");
}
