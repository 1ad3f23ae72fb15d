namespace ZabbixDR.Engine.Nodes.Processes;

/// <summary>The environment of each command. It is set behind the login, and again behind sudo.</summary>
internal static class PlainEnvironment
{
    public static string Script { get; } = NodeScript.Read("plain-environment.sh");

    /// <summary>The arguments before a program.</summary>
    public static IReadOnlyList<string> Prefix { get; } = ["/bin/sh", "-c", $"{Script}\nexec \"$@\"", "zabbixdr"];
}
