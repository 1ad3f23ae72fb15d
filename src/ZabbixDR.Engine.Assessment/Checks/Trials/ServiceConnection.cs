using System.Text;
using System.Text.Json;
using System.Text.Json.Nodes;
using ZabbixDR.Engine.Nodes.Files;
using ZabbixDR.Engine.Nodes.Secrets;

namespace ZabbixDR.Engine.Checks.Trials;

/// <summary>The conversations that try-connections.py knows.</summary>
internal enum ConnectionKind
{
    Etcd3,
    Etcd2,
    EtcdPeer,
    Patroni,

    /// <summary>A TLS handshake. The result is the server's certificate, or empty if it offers no TLS.</summary>
    Certificate,
}

/// <summary>A new HTTP or TLS connection from a node, with the files of a service there. Keys stay there.</summary>
internal sealed record ServiceConnection(ConnectionKind Kind, string Url)
{
    private static readonly string s_script = NodeScript.Read("try-connections.py", typeof(ServiceConnection));

    public bool Verifies { get; init; }

    /// <summary>Whether a verified certificate may be that of any host.</summary>
    public bool IgnoresHostName { get; init; }

    public string? CaFile { get; init; }

    public string? CertFile { get; init; }

    public string? KeyFile { get; init; }

    public Secret? KeyPassword { get; init; }

    /// <summary>As user:password.</summary>
    public Secret? Login { get; init; }

    /// <summary>The keys to read from etcd, or the path at which to try Patroni's login.</summary>
    public string? Path { get; init; }

    /// <summary>Opens all connections in parallel, in one round trip.</summary>
    /// <exception cref="DrException">Those of <see cref="INode"/>.</exception>
    public static async Task<LoginResult[]> TryAsync(
        INode node, string account, IReadOnlyList<ServiceConnection> connections, CancellationToken cancellation)
    {
        if (connections.Count == 0)
        {
            return [];
        }

        var list = new JsonArray([.. connections.Select(one => one.ToJson())]);
        using var input = new MemoryStream(Encoding.UTF8.GetBytes(list.ToJsonString()));
        var command = new ObservingCommand("python3", "-ISc", s_script, $"{LoginResult.TimeoutSeconds}")
        {
            User = account,
            Input = input,
            Title = "a script that opens new connections (python3)",
        };
        var printed = await node.RunAsync(command, cancellation).ConfigureAwait(false);
        using var answer = JsonDocument.Parse(printed.Output);
        return
        [
            .. answer.RootElement.EnumerateArray().Select(pair => new LoginResult(
                Enum.Parse<LoginOutcome>(pair[0].GetString()!), SafeText.Of(pair[1].GetString()!).Trim())),
        ];
    }

    /// <summary>Completes the trials whose services are not known to be down.</summary>
    /// <exception cref="DrException">Those of <see cref="INode"/>.</exception>
    public static async Task<LoginTrial[]> RunAsync(
        INode node,
        string account,
        List<(LoginTrial Trial, ServiceConnection Connection)> trials,
        CancellationToken stop)
    {
        var tried = trials.Where(one => one.Trial.Down is null).Select(one => one.Connection).ToList();
        var results = new Queue<LoginResult>(await TryAsync(node, account, tried, stop).ConfigureAwait(false));
        return [.. trials.Select(one => one.Trial with { Result = one.Trial.Down is null ? results.Dequeue() : null })];
    }

    private JsonObject ToJson() => new()
    {
        [nameof(Kind)] = $"{Kind}",
        [nameof(Url)] = Url,
        [nameof(Verifies)] = Verifies,
        [nameof(IgnoresHostName)] = IgnoresHostName,
        [nameof(CaFile)] = CaFile,
        [nameof(CertFile)] = CertFile,
        [nameof(KeyFile)] = KeyFile,
        [nameof(KeyPassword)] = KeyPassword?.Reveal(),
        [nameof(Login)] = Login?.Reveal(),
        [nameof(Path)] = Path,
    };
}
