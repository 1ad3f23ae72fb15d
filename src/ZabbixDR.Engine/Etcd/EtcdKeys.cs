using Etcdserverpb;
using Google.Protobuf;
using ZabbixDR.Engine.Etcd.Transport;

namespace ZabbixDR.Engine.Etcd;

/// <summary>Reads and deletes single keys of etcd.</summary>
internal static class EtcdKeys
{
    /// <summary>
    /// A key's value by a linearizable read, or as the member has it; null where there is no such key.
    /// </summary>
    public static async Task<string?> ReadAsync(
        EtcdConnection connection, string key, bool linearizable, CancellationToken cancellation)
    {
        var request = new RangeRequest { Key = ByteString.CopyFromUtf8(key), Serializable = !linearizable };
        var answer = await connection.KeysAsync(
            $"Reading {key}", (client, options) => client.RangeAsync(request, options), cancellation)
            .ConfigureAwait(false);
        return answer.Kvs.Count == 0 ? null : answer.Kvs[0].Value.ToStringUtf8();
    }

    /// <summary>The values in a folder, by the key's path within it. By default, as the member has them.</summary>
    public static async Task<IReadOnlyDictionary<string, string>> ReadFolderAsync(
        EtcdConnection connection, string folder, CancellationToken cancellation, bool linearizable = false)
    {
        var request = new RangeRequest
        {
            Key = ByteString.CopyFromUtf8($"{folder}/"),
            RangeEnd = ByteString.CopyFromUtf8($"{folder}0"),
            Serializable = !linearizable,
        };
        var answer = await connection.KeysAsync(
            $"Reading {folder}/", (client, options) => client.RangeAsync(request, options), cancellation)
            .ConfigureAwait(false);
        return answer.Kvs.GroupBy(pair => pair.Key.ToStringUtf8()[(folder.Length + 1)..])
            .ToDictionary(same => same.Key, same => SafeText.OfJson(same.First().Value.ToStringUtf8()));
    }

    /// <summary>Creates a key that does not exist, with the lease of another key. The two expire together.</summary>
    /// <returns>False if the key exists, or if the other one does not.</returns>
    public static async Task<bool> CreateWithLeaseOfAsync(
        EtcdConnection connection, string key, string value, string leased, CancellationToken cancellation)
    {
        var read = new RangeRequest { Key = ByteString.CopyFromUtf8(leased) };
        var other = await connection.KeysAsync(
            $"Reading {leased}", (client, options) => client.RangeAsync(read, options), cancellation)
            .ConfigureAwait(false);
        if (other.Kvs is not [{ Lease: not 0 and var lease }])
        {
            return false;
        }

        var name = ByteString.CopyFromUtf8(key);
        var put = new PutRequest { Key = name, Value = ByteString.CopyFromUtf8(value), Lease = lease };
        var request = new TxnRequest
        {
            Compare = { new Compare { Key = name, Target = Compare.Types.CompareTarget.Create, CreateRevision = 0 } },
            Success = { new RequestOp { RequestPut = put } },
        };
        var answer = await connection.KeysAsync(
            $"Creating {key}", (client, options) => client.TxnAsync(request, options), cancellation)
            .ConfigureAwait(false);
        return answer.Succeeded;
    }

    /// <summary>Deletes one key.</summary>
    public static Task<DeleteRangeResponse> DeleteAsync(
        EtcdConnection connection, string key, CancellationToken cancellation)
    {
        var request = new DeleteRangeRequest { Key = ByteString.CopyFromUtf8(key) };
        return connection.KeysAsync(
            $"Deleting {key}", (client, options) => client.DeleteRangeAsync(request, options), cancellation);
    }

    /// <summary>Deletes a key if it still has a value.</summary>
    public static Task<TxnResponse> DeleteIfAsync(
        EtcdConnection connection, string key, string value, CancellationToken cancellation)
    {
        var name = ByteString.CopyFromUtf8(key);
        var request = new TxnRequest();
        request.Compare.Add(new Compare
        {
            Key = name,
            Target = Compare.Types.CompareTarget.Value,
            Result = Compare.Types.CompareResult.Equal,
            Value = ByteString.CopyFromUtf8(value),
        });
        request.Success.Add(new RequestOp { RequestDeleteRange = new DeleteRangeRequest { Key = name } });
        return connection.KeysAsync(
            $"Deleting {key}", (client, options) => client.TxnAsync(request, options), cancellation);
    }

    /// <summary>
    /// Proves that the user may delete a key, without deleting it. It sends a transaction that deletes the key if its
    /// version is below 0, which is never true. etcd checks the permissions for both branches of a transaction before
    /// it compares (server/etcdserver/apply_auth.go, checkTxnAuth).
    /// </summary>
    /// <exception cref="DrException"><c>EtcdPermissionDenied</c>, and those of a connection to the member.</exception>
    public static Task RequireDeletableAsync(EtcdConnection connection, string key, CancellationToken cancellation) =>
        connection.KeysAsync(
            $"Checking whether {key} may be deleted",
            (client, options) => client.TxnAsync(DeletionTrial(key), options),
            cancellation);

    /// <summary>A transaction that needs the privilege to write a key, and whose condition is never true.</summary>
    public static TxnRequest DeletionTrial(string key)
    {
        var name = ByteString.CopyFromUtf8(key);
        var request = new TxnRequest();
        request.Compare.Add(new Compare
        {
            Key = name,
            Target = Compare.Types.CompareTarget.Version,
            Result = Compare.Types.CompareResult.Less,
            Version = 0,
        });
        request.Success.Add(new RequestOp { RequestDeleteRange = new DeleteRangeRequest { Key = name } });
        return request;
    }

    /// <summary>The first keys outside a folder. Some are enough to show that there are any.</summary>
    public static async Task<IReadOnlyList<string>> OutsideAsync(
        EtcdConnection connection, string folder, CancellationToken cancellation)
    {
        const int Enough = 3;
        var (start, end) = (ByteString.CopyFrom(0), ByteString.CopyFrom(0));
        var (first, next) = (ByteString.CopyFromUtf8($"{folder}/"), ByteString.CopyFromUtf8($"{folder}0"));
        var before = await ListAsync(connection, start, first, Enough, cancellation).ConfigureAwait(false);

        // The character after the slash is the zero: the keys between the two are the folder's.
        return [.. before, .. await ListAsync(connection, next, end, Enough, cancellation).ConfigureAwait(false)];
    }

    /// <summary>The names of all keys.</summary>
    public static async Task<IReadOnlyList<string>> AllAsync(EtcdConnection connection, CancellationToken cancellation)
    {
        var zero = ByteString.CopyFrom(0);
        return [.. await ListAsync(connection, zero, zero, 0, cancellation).ConfigureAwait(false)];
    }

    // With one zero byte at both ends, the range would be all keys. As the end alone, it means no upper limit.
    private static async Task<IEnumerable<string>> ListAsync(
        EtcdConnection connection, ByteString from, ByteString to, int limit, CancellationToken cancellation)
    {
        var request = new RangeRequest { Key = from, RangeEnd = to, KeysOnly = true, Limit = limit };
        var answer = await connection.KeysAsync(
            "Listing etcd's keys", (client, options) => client.RangeAsync(request, options), cancellation)
            .ConfigureAwait(false);
        return answer.Kvs.Select(pair => pair.Key.ToStringUtf8());
    }
}
