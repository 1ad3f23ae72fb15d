using System.Text.Json.Nodes;
using ZabbixDR.Engine.Etcd.Members;
using ZabbixDR.Engine.Nodes.Secrets;

namespace ZabbixDR.Engine.Etcd.Transport;

/// <summary>
/// Asks etcd from a node that is a client of it, with that node's own certificate, which does not leave the node. Needs
/// curl there.
/// </summary>
public static class EtcdThroughNode
{
    // For one request between sites: curl's own limit, shorter than that of the command.
    private const string AnswerLimit = "10";

    // curl's exit code for an HTTP status of 400 and more, with --fail.
    private const int RefusedByServer = 22;

    /// <summary>Lists the members through etcd's JSON gateway.</summary>
    /// <param name="node">The node to ask from.</param>
    /// <param name="user">The user there who may read the certificates.</param>
    /// <param name="endpoint">The member's address, with scheme and port.</param>
    /// <param name="certificates">The files on the node, each null where it has none.</param>
    /// <param name="login">
    /// The user and password, for an etcd that lists its members only after a login (3.4.42, 3.5.28, 3.6.9 and later);
    /// null for none.
    /// </param>
    /// <exception cref="DrException"><c>EtcdAnswerUnreadable</c>, and those of <see cref="INode"/>.</exception>
    public static async Task<IReadOnlyList<EtcdMemberEntry>> ListMembersAsync(
        INode node,
        string user,
        string endpoint,
        EtcdCertificatesOnNode certificates,
        (string Name, Secret Password)? login,
        CancellationToken cancellation)
    {
        // The password and the token go through standard input: other users on the node can read an argument list.
        Task<CommandResult> PostAsync(string path, string? input, params string[] how) => node.RunAsync(
            new ObservingCommand(
                "curl",
                [
                    "--silent", "--show-error", "--fail", "--max-time", AnswerLimit,
                    .. Option("--cacert", certificates.CaFile),
                    .. Option("--cert", certificates.CertFile),
                    .. Option("--key", certificates.KeyFile),
                    .. how, $"{endpoint}{path}",
                ])
            {
                User = user,
                AcceptedExitCodes = login is null ? [0] : [0, RefusedByServer],
                Input = input is null ? null : new MemoryStream(Encoding.UTF8.GetBytes(input)),
            },
            cancellation);

        const string List = "/v3/cluster/member/list";
        var answer = await PostAsync(List, null, "--data", "{}").ConfigureAwait(false);
        try
        {
            // Without TLS the password would cross the network unencrypted.
            if (answer.ExitCode == RefusedByServer && login is (var name, var password)
                && endpoint.StartsWith("https:", StringComparison.Ordinal))
            {
                login = null;
                var request = new JsonObject { ["name"] = name, ["password"] = password.Reveal() };
                var authenticated = await PostAsync("/v3/auth/authenticate", request.ToJsonString(), "--data", "@-")
                    .ConfigureAwait(false);
                using var token = JsonDocument.Parse(authenticated.Output);
                var header = $"Authorization: {token.RootElement.GetProperty("token").GetString()}";
                answer = await PostAsync(List, header, "--header", "@-", "--data", "{}").ConfigureAwait(false);
            }

            using var document = JsonDocument.Parse(SafeText.OfJson(answer.Output));
            return [.. document.RootElement.GetProperty("members").EnumerateArray().Select(Member)];
        }
        catch (Exception error) when (error is JsonException or InvalidOperationException or KeyNotFoundException)
        {
            throw EtcdAnswerUnreadable(node, endpoint, error);
        }
    }

    private static EtcdMemberEntry Member(JsonElement member) => new(
        member.TryGetProperty("name", out var name) ? name.GetString() ?? "" : "",
        member.TryGetProperty("clientURLs", out var urls)
            ? [.. urls.EnumerateArray().Select(url => url.GetString()!)]
            : []);

    private static string[] Option(string name, string? value) => value is null ? [] : [name, value];

    /// <error>The answer at etcd's endpoint is not a list of members.</error>
    private static DrException EtcdAnswerUnreadable(INode node, string endpoint, Exception cause) => DrException.Of(
        DrErrorKind.InvalidData,
        node.Name,
        $"Listing etcd's members at {endpoint}",
        $"the answer is not a list of members ({cause.Message})",
        "Check whether a program other than etcd is listening there.",
        cause);
}
