using System.Security.Cryptography;
using ZabbixDR.Engine.Nodes.Secrets;

namespace ZabbixDR.Engine.Nodes.Processes;

/// <summary>
/// Passes secrets through a program's standard input, since every user of the node can read its arguments. The input
/// begins with the password for sudo, then a mark, then the environment variables. sudo does not report whether it
/// asked for the password. If it did not, everything before the mark is skipped, so that the password never reaches the
/// program as input. Root does the skipping: another account could read the password from the input of its own process.
/// </summary>
internal sealed class StdinSecrets
{
    // `read` takes single bytes from a pipe, so everything after the empty line is left to the program. `export` is a
    // builtin, so the variables appear in no argument list.
    private static readonly string s_script = AsOwner.UserFunction +
        """

        user=$1 mark=$2; shift 2
        while IFS= read -r line && [ "$line" != "$mark" ]; do :; done
        [ "$line" = "$mark" ] || { echo "the input ended before the command could begin" >&2; exit 1; }
        while IFS= read -r line && [ -n "$line" ]; do export "$line"; done
        [ -z "$user" ] || { as_user "$user" "$@"; exit; }
        exec "$@"
        """;

    private readonly string _mark = Convert.ToHexString(RandomNumberGenerator.GetBytes(16));

    /// <summary>Prepares the input.</summary>
    /// <exception cref="ArgumentException">A value contains a line end or a NUL, which cannot be passed.</exception>
    public StdinSecrets(Secret? password, IReadOnlyDictionary<string, Secret> environment)
    {
        IEnumerable<string> lines =
        [
            .. password is null ? [] : new[] { OnOneLine(password) },
            _mark,
            .. environment.Select(variable => $"{Name(variable.Key)}={OnOneLine(variable.Value)}"),
            "",
        ];
        Opening = Encoding.UTF8.GetBytes(string.Concat(lines.Select(line => line + "\n")));
    }

    /// <summary>What to write to the program's standard input first.</summary>
    public ReadOnlyMemory<byte> Opening { get; }

    /// <summary>The vector that reads <see cref="Opening"/> and then runs a program.</summary>
    /// <param name="arguments">The program and its arguments.</param>
    /// <param name="user">The user that root switches to for the program; null to stay the same user.</param>
    public IReadOnlyList<string> Attach(IReadOnlyList<string> arguments, string? user) =>
        ["sh", "-c", s_script, "zabbixdr", user ?? "", _mark, .. arguments];

    private static string OnOneLine(Secret secret) =>
        secret.Reveal() is var value && value.AsSpan().IndexOfAny('\n', '\0') < 0
            ? value
            : throw new ArgumentException("A secret for a program must be a single line.", nameof(secret));

    private static string Name(string name) =>
        name.Length > 0 && !char.IsAsciiDigit(name[0])
        && name.All(letter => char.IsAsciiLetterOrDigit(letter) || letter == '_')
            ? name
            : throw new ArgumentException($"'{name}' is not a valid name for an environment variable.", nameof(name));
}
