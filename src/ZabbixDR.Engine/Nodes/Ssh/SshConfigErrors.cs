namespace ZabbixDR.Engine.Nodes.Ssh;

/// <summary>Errors in ssh_config(5), each with file and line.</summary>
internal static class SshConfigErrors
{
    /// <error>A line of ssh_config has an invalid value.</error>
    public static DrException SshConfigInvalid(SshConfigLine line, string wanted) => DrException.Of(
        DrErrorKind.InvalidInput,
        null,
        $"Reading {line.Place}",
        $"{line.Keyword} must have {wanted}, but it has \"{line.Text}\"",
        "Correct that line, or set the value in the topology file, which takes precedence.");

    /// <error>A token in ssh_config cannot be expanded.</error>
    public static DrException SshConfigTokenUnknown(SshConfigValue value, string token) => DrException.Of(
        DrErrorKind.InvalidInput,
        null,
        $"Reading {value.Place}",
        $"{token} in \"{value.Text}\" cannot be expanded here",
        "Write the value without it, or set the value in the topology file, which takes precedence.");

    /// <error>A setting in ssh_config depends on a Match line, which is not supported.</error>
    public static DrException SshConfigMatchUnsupported(SshConfigLine match, SshConfigLine line) => DrException.Of(
        DrErrorKind.InvalidInput,
        null,
        $"Reading {line.Place}",
        $"{line.Keyword} depends on \"Match {match.Text}\" ({match.Place}), but only \"Match all\" is supported",
        "Use a Host line there, or set the value in the topology file, which takes precedence.");

    /// <error>ssh_config has a ProxyCommand for the host, which is not supported.</error>
    public static DrException SshConfigProxyCommandUnsupported(SshConfigLine line) => DrException.Of(
        DrErrorKind.InvalidInput,
        null,
        $"Reading {line.Place}",
        "the host is behind a ProxyCommand, which is not supported",
        "Use ProxyJump. To connect directly, set access.sshConfigFile in the topology file to none.");

    /// <error>An ssh_config file cannot be read.</error>
    public static DrException SshConfigUnreadable(
        string file, string reason, Exception? cause = null) => DrException.Of(
        DrErrorKind.InvalidInput,
        null,
        $"Reading {file}",
        reason,
        "Make the file readable, or set access.sshConfigFile in the topology file to another file or to none.",
        cause);

    /// <error>Users other than its owner can write to an ssh_config file.</error>
    public static DrException SshConfigUnsafe(string file) => DrException.Of(
        DrErrorKind.InvalidInput,
        null,
        $"Reading {file}",
        "users other than its owner can write to it, and could redirect the connections",
        $"Check its content, then run chmod go-w {file}.");

    /// <error>Include lines in ssh_config are nested too deeply, or form a loop.</error>
    public static DrException SshConfigIncludesTooDeep(string place) => DrException.Of(
        DrErrorKind.InvalidInput,
        null,
        $"Reading {place}",
        "Include lines are nested too deeply, or form a loop",
        "Remove that Include.");

    /// <error>Jump hosts in ssh_config are nested too deeply, or form a loop.</error>
    public static DrException SshConfigJumpLoop(SshConfigValue jump) => DrException.Of(
        DrErrorKind.InvalidInput,
        null,
        $"Reading {jump.Place}",
        $"the jump hosts of \"{jump.Text}\" are nested too deeply, or form a loop",
        "Set ProxyJump none for the first jump host.");

    /// <error>A ProxyJump line in ssh_config is invalid.</error>
    public static DrException SshConfigJumpInvalid(SshConfigValue jump) => DrException.Of(
        DrErrorKind.InvalidInput,
        null,
        $"Reading {jump.Place}",
        $"proxyjump must have hosts of the form user@host:port, separated by commas, but it has \"{jump.Text}\"",
        "Correct that line.");
}
