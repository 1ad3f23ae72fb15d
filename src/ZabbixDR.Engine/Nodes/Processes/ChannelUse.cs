namespace ZabbixDR.Engine.Nodes.Processes;

/// <summary>What a channel to a node is used for.</summary>
internal enum ChannelUse
{
    /// <summary>A command or a conversation: little data, and the caller waits for an answer.</summary>
    Command,

    /// <summary>An observing command whose caller needs no output before its end. It can share a channel.</summary>
    Query,

    /// <summary>A stream of any length. It uses a connection of its own, so that no command waits behind it.</summary>
    Bulk,

    /// <summary>A command that shows whether a new connection still works. It uses one of its own.</summary>
    NewConnection,
}
