namespace ZabbixDR.Engine.Nodes.Ssh;

/// <summary>
/// Finds out how to log in on a node. The topology takes precedence over ssh_config(5), and that over ssh's defaults. A
/// jump host has its own section in ssh_config. The topology's known hosts and time limit also apply to it; the
/// topology's user and key apply only if ssh_config names none.
/// </summary>
internal sealed class SshRoute
{
    private const int MaximumJumps = 8;
    private const string AgentVariable = "SSH_AUTH_SOCK";
    private static readonly TimeSpan DefaultTimeout = AccessSettings.DefaultConnectTimeout;
    private readonly string _node;
    private readonly AccessSettings _access;
    private readonly SessionAccess _session;

    private SshRoute(string node, AccessSettings access, SessionAccess session)
    {
        _node = node;
        _access = access;
        _session = session;
    }

    /// <summary>The route to a node, with its jump hosts.</summary>
    /// <exception cref="DrException">One of <see cref="SshConfigErrors"/>.</exception>
    public static SshTarget To(DrTopologyNode node, AccessSettings access, SessionAccess session)
    {
        var route = new SshRoute(node.Name, access, session);
        try
        {
            var given = route.Common with
            {
                User = route.User,
                Port = node.SshPort,
                IdentityFiles = FromTopology(access.IdentityFile),
            };
            return route.Resolve(node.Address, given, 0);
        }
        catch (DrException failure) when (failure.Node is null)
        {
            throw failure.At(node.Name);
        }
    }

    private string? User => _session.User ?? _access.User;

    private SshHostConfig Common => new()
    {
        KnownHostsFiles = _access.KnownHostsFile is null ? null : FromTopology(_access.KnownHostsFile),
        ConnectTimeout = _access.ConnectTimeout,
    };

    // Paths in the topology are already absolute and contain no tokens.
    private static IReadOnlyList<SshConfigValue> FromTopology(string? path) =>
        path is null ? [] : [new SshConfigValue(path.Replace("%", "%%", StringComparison.Ordinal), "access")];

    private SshTarget Resolve(string name, SshHostConfig given, int jumps)
    {
        var config = Read(name, given);
        var address = (config.HostName ?? name).ToLowerInvariant();
        var port = config.Port ?? 22;
        var user = config.User ?? User ?? Environment.UserName;
        var remote = new Dictionary<char, string> { ['h'] = address, ['n'] = name, ['p'] = $"{port}", ['r'] = user };
        var all = new Dictionary<char, string>(remote) { ['d'] = SshTokens.Home, ['u'] = Environment.UserName };
        return new SshTarget(
            _node,
            address,
            port,
            user,
            Paths(Identities(config), all),
            Paths(config.KnownHostsFiles ?? [Default("known_hosts"), Default("known_hosts2")], all),
            config.ConnectTimeout ?? DefaultTimeout)
        {
            HostKeyAlias = config.HostKeyAlias?.ToLowerInvariant(),
            Through = config.ProxyJump is { } jump && !IsNone(jump)
                ? Jump(jump with { Text = SshTokens.Expand(jump, remote) }, jumps + 1)
                : null,
            IsJump = jumps > 0,
            Session = _session,
            Passphrase = _access.IdentityPassphrase,
            Agent = Agent(config.IdentityAgent, all),
            IdentitiesOnly = config.IdentitiesOnly ?? false,
            CertificateFiles = [.. config.CertificateFiles.SelectMany(file => PathIfKnown(file, all))],
        };
    }

    private SshHostConfig Read(string name, SshHostConfig given)
    {
        if (_access.SshConfigFile == AccessSettings.NoSshConfig)
        {
            return given;
        }

        var usual = Path.Combine(SshTokens.Home, ".ssh", "config");
        var file = _access.SshConfigFile ?? (File.Exists(usual) ? usual : null);
        return file is null ? given : SshConfigReader.Read(file, name, given);
    }

    // The last hop is reached through the hops before it. Only the first hop's own ProxyJump counts (ssh.c, "ssh -J
    // first -W … last").
    private SshTarget Jump(SshConfigValue jumps, int depth)
    {
        var last = jumps.Text.LastIndexOf(',');
        if (depth > MaximumJumps)
        {
            throw SshConfigErrors.SshConfigJumpLoop(jumps);
        }

        var hop = SshJump.Parse(jumps.Text[(last + 1)..].Trim()) ?? throw SshConfigErrors.SshConfigJumpInvalid(jumps);
        var given = Common with
        {
            User = hop.User,
            Port = hop.Port,
            ProxyJump = last < 0 ? null : jumps with { Text = jumps.Text[..last] },
        };
        return Resolve(hop.Host, given, depth);
    }

    private IReadOnlyList<SshConfigValue> Identities(SshHostConfig config)
    {
        if (config.IdentityFiles.Count > 0)
        {
            return config.IdentityFiles;
        }

        return _access.IdentityFile is null
            ? [Default("id_ed25519"), Default("id_ecdsa"), Default("id_rsa")]
            : FromTopology(_access.IdentityFile);
    }

    // ssh_config(5), IdentityAgent. By default, the Windows agent service listens on a pipe with a fixed name.
    private static string? Agent(SshConfigValue? value, Dictionary<char, string> tokens) => value?.Text switch
    {
        null => Variable(AgentVariable) ?? (OperatingSystem.IsWindows() ? SshAgent.WindowsPipe : null),
        AgentVariable => Variable(AgentVariable),
        ['$', not '{', ..] => Variable(value.Text[1..]),
        _ when IsNone(value) => null,
        _ => SshTokens.ExpandPath(value, tokens),
    };

    private static IReadOnlyList<string> PathIfKnown(SshConfigValue value, Dictionary<char, string> tokens)
    {
        try
        {
            return Paths([value], tokens);
        }
        catch (DrException)
        {
            return [];
        }
    }

    private static string? Variable(string name) =>
        Environment.GetEnvironmentVariable(name) is { Length: > 0 } set ? set : null;

    private static SshConfigValue Default(string file) => new($"~/.ssh/{file}", "ssh's default");

    private static bool IsNone(SshConfigValue value) => value.Text.Equals("none", StringComparison.OrdinalIgnoreCase);

    private static IReadOnlyList<string> Paths(IReadOnlyList<SshConfigValue> values, Dictionary<char, string> tokens) =>
        [.. values.Where(value => !IsNone(value)).Select(value => SshTokens.ExpandPath(value, tokens))];
}
