using System.Security.Cryptography;
using ZabbixDR.Engine.Nodes.Processes;

namespace ZabbixDR.Engine.Nodes.Ssh;

/// <summary>
/// The command line for the login shell. Every shell (bash, dash, zsh, ksh, csh, tcsh, fish) passes its words to sh
/// unchanged, and only sh interprets them. Both outputs of the command begin with a mark, to separate them from the
/// output of the login shell.
/// </summary>
internal sealed class StartLine
{
    // csh rejects words that are much longer ("Word too long"). printf joins the words again.
    private const int LongestWord = 800;

    // The line travels in one packet. SSH.NET sends none above 68,536 bytes, with its header, padding and MAC.
    private const int LongestLine = 68_400;

    // The full path, since a login shell may have an alias for sh, or another PATH.
    private const string Reader = """exec /bin/sh -c 'eval "$(printf %b "$@")"' zabbixdr""";

    private static readonly string s_preparation = $"{PlainEnvironment.Script}\n{NodeScript.Read("own-streams.sh")}";

    /// <summary>Creates the line with a new mark.</summary>
    /// <param name="arguments">The program and its arguments.</param>
    public StartLine(IReadOnlyList<string> arguments)
    {
        var mark = Convert.ToHexString(RandomNumberGenerator.GetBytes(16));
        (OutputMark, ErrorMark) = (Encoding.ASCII.GetBytes($"{mark}1\n"), Encoding.ASCII.GetBytes($"{mark}2\n"));
        Text = $"{Reader} {Words(Script(mark, arguments))}";
    }

    /// <summary>The mark before the command's standard output.</summary>
    public byte[] OutputMark { get; }

    /// <summary>
    /// The mark before the command's standard error. It differs, since a login shell may redirect one to the other.
    /// </summary>
    public byte[] ErrorMark { get; }

    /// <summary>The command line.</summary>
    public string Text { get; }

    /// <summary>Whether the command runs on the connection for long streams.</summary>
    public bool IsBulk { get; init; }

    public bool FitsInPacket => Encoding.UTF8.GetByteCount(Text) <= LongestLine;

    // The script contains the mark in two halves: a login shell with `set -v` or `set -x` prints this line, which must
    // not look like the mark. If the connection is already closed, `echo` fails and the command does not run. Where the
    // login has joined both outputs, warnings would become a part of the answer.
    private static string Script(string mark, IReadOnlyList<string> arguments) =>
        $"{s_preparation}\nm={mark[..16]}; m=${{m}}{mark[16..]}; echo ${{m}}2 >&2; echo ${{m}}1 || exit;"
        + $" [ /dev/fd/1 -ef /dev/fd/2 ] && exec 2>/dev/null; cd /; exec {ShellQuoting.Quote(arguments)}";

    private static string Words(string script)
    {
        var words = new StringBuilder("'");
        var length = 0;
        foreach (var letter in script.EnumerateRunes())
        {
            var text = NeedsEscape(letter) ? $"\\0{Convert.ToString(letter.Value, 8).PadLeft(3, '0')}" : $"{letter}";
            length += text.Length;
            if (length > LongestWord)
            {
                words.Append("' '");
                length = text.Length;
            }

            words.Append(text);
        }

        return words.Append('\'').ToString();
    }

    // A quote ends the word. csh replaces ! and ends the command at a line end. fish interprets a double backslash.
    private static bool NeedsEscape(Rune letter) => letter.Value is < ' ' or '\'' or '!' or '\\' or 127;
}
