using Etcdserverpb;
using Google.Protobuf;
using Grpc.Core;
using ZabbixDR.Engine.Etcd.Transport;
using ZabbixDR.Engine.Nodes.Secrets;

namespace ZabbixDR.Engine.Etcd;

/// <summary>The login of another client of etcd, and the folder of its keys.</summary>
internal sealed record EtcdLogin(string User, Secret Password, string Folder)
{
    /// <summary>Tries the login and its privileges, without a change. Returns etcd's refusal, or null.</summary>
    /// <exception cref="DrException">Those of a connection to the member.</exception>
    public async Task<string?> FindRefusalAsync(EtcdConnection connection, CancellationToken cancellation)
    {
        connection.RequireEncryption();
        var tried = $"Testing the login of {User} to etcd";
        var login = new AuthenticateRequest { Name = User, Password = Password.Reveal() };
        var keys = new RangeRequest
        {
            Key = ByteString.CopyFromUtf8($"{Folder}/"),
            RangeEnd = ByteString.CopyFromUtf8($"{Folder}0"),
            CountOnly = true,
        };
        var trial = EtcdKeys.DeletionTrial($"{Folder}/leader");
        trial.Failure.Add(new RequestOp { RequestRange = keys });
        try
        {
            var answer = await connection
                .AuthAsync(tried, (client, options) => client.AuthenticateAsync(login, options), cancellation)
                .ConfigureAwait(false);
            var token = new Metadata { { "token", answer.Token } };
            await connection.KeysAsync(
                tried, (client, options) => client.TxnAsync(trial, options.WithHeaders(token)), cancellation)
                .ConfigureAwait(false);
            return null;
        }
        catch (DrException failure) when (EtcdConnection.IsAuthenticationOff(failure))
        {
            return null;
        }
        catch (DrException failure) when (failure.Id is "EtcdPasswordWrong" or "EtcdPermissionDenied"
            && failure.InnerException is RpcException refusal)
        {
            return $"etcd answers the user {User}: {SafeText.Of(refusal.Status.Detail)}";
        }
    }
}
