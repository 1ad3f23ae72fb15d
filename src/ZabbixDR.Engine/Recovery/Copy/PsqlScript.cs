using System.Text;
using System.Text.RegularExpressions;
using ZabbixDR.Engine.Nodes;
using ZabbixDR.Engine.Postgres;

namespace ZabbixDR.Engine.Recovery.Copy;

/// <summary>Runs an SQL script with psql's own commands and variables.</summary>
/// <param name="Title">The script's purpose, for messages.</param>
/// <param name="Text">The script.</param>
/// <param name="Variables">Its variables, by name.</param>
internal sealed partial record PsqlScript(string Title, string Text, params (string Name, string Value)[] Variables)
{
    private static readonly TimeSpan s_limit = TimeSpan.FromMinutes(5);

    /// <summary>The time limit.</summary>
    public TimeSpan TimeLimit { get; init; } = s_limit;

    /// <summary>The role that runs it; null for the superuser.</summary>
    public string? Role { get; init; }

    /// <summary>Runs it in the topology's database.</summary>
    public async Task<CommandResult> RunAsync(
        IChangingNode node, PostgresSettings server, CancellationToken cancellation)
    {
        using var text = new MemoryStream(Encoding.UTF8.GetBytes(Text));
        var psql = Psql.Command(server.User, Arguments(server)) with
        {
            Input = text,
            Title = Title,
            TimeLimit = TimeLimit,
        };
        return await node.RunAsync(psql, cancellation).ConfigureAwait(false);
    }

    /// <summary>Runs a script that only reads.</summary>
    public async Task<string> ReadAsync(INode node, PostgresSettings server, CancellationToken cancellation)
    {
        using var text = new MemoryStream(Encoding.UTF8.GetBytes(Text));
        var psql = new ObservingCommand("psql", Arguments(server))
        {
            User = server.User,
            Input = text,
            Title = Title,
            TimeLimit = TimeLimit,
        };
        return (await node.RunAsync(psql, cancellation).ConfigureAwait(false)).Output.Trim();
    }

    /// <summary>The warnings and errors that did not end a script.</summary>
    public static IEnumerable<string> Warnings(CommandResult result) =>
        Complaint().Matches(result.Error).Select(match => match.Groups["text"].Value);

    private string[] Arguments(PostgresSettings server)
    {
        var variables = Variables.SelectMany(variable => new[] { "-v", $"{variable.Name}={variable.Value}" });
        string[] role = Role is null ? [] : ["-U", Role];
        return [.. Psql.Arguments(server, server.Database), .. role, .. variables];
    }

    // With the details that follow an error.
    [GeneratedRegex(@"(WARNING|ERROR|DETAIL): +(?<text>.+)")]
    private static partial Regex Complaint();
}
