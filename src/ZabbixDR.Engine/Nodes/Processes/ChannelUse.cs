namespace ZabbixDR.Engine.Nodes.Processes;

/// <summary>What a channel to a node is used for.</summary>
internal enum ChannelUse
{
    /// <summary>A command or a conversation: little data, and the caller waits for an answer.</summary>
    Command,

    /// <summary>A stream of any length. It uses a connection of its own, so that no command waits behind it.</summary>
    Bulk,
}
