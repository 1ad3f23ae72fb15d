using ZabbixDR.Engine.Nodes.Sudo;

namespace ZabbixDR.Engine.Nodes;

/// <summary>A command that changes nothing on the node. It also runs under <c>-WhatIf</c>.</summary>
public sealed record ObservingCommand : NodeCommand
{
    private static readonly string[] s_quick =
    [
        "cat", "date", "dd", "df", "grep", "head", "id", "ls", "mountpoint", "ps", "readlink", "realpath", "sed",
        "stat", "systemctl", "test", "true",
    ];

    /// <summary>Creates the command.</summary>
    public ObservingCommand(string program, params string[] arguments)
        : base(program, arguments)
    {
    }

    /// <summary>
    /// The question for the <see cref="ObservingProgram"/>, which replaces the command if the login user may only
    /// observe: a word and fields, separated by slashes. Null if such a user may not run the command as another user.
    /// </summary>
    internal string? Question { get; init; }

    /// <summary>Whether one answer serves a whole look (<see cref="SharedReads"/>), as that of a file does.</summary>
    internal bool IsSteady { get; init; }

    /// <summary>
    /// Whether it usually takes milliseconds, and leaves no process behind. Such commands run in turn, which saves
    /// three processes each. One that hangs delays the others by up to a second, and is started a second time.
    /// A script must say so itself.
    /// </summary>
    internal bool IsQuick
    {
        get => field || (TimeLimit.TotalMinutes <= 1 && s_quick.Contains(Program));
        init;
    }

    /// <summary>Whether it collects <see cref="PeerEvidence"/>, so that its own failure needs none.</summary>
    internal bool IsForPeer { get; init; }
}
