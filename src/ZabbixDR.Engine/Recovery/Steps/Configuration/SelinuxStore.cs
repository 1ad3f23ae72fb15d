namespace ZabbixDR.Engine.Recovery.Steps.Configuration;

/// <summary>SELinux's module store: it has the administrator's booleans, ports, file contexts and modules.</summary>
internal static class SelinuxStore
{
    /// <summary>The folder above the store of each policy.</summary>
    public const string Root = "/var/lib/selinux";

    /// <summary>The command that puts restored files of the store into force.</summary>
    public static ChangingCommand Load { get; } = new("sh", "-c", NodeScript.Read("load-selinux.sh"), "zabbixdr", Root)
    {
        User = "root",
        TimeLimit = TimeSpan.FromMinutes(5),
        Title = "semodule --build, setsebool (if SELinux is on)",
    };

    /// <summary>Whether a path is in a store.</summary>
    public static bool Contains(string path) => path.StartsWith(Root + "/", StringComparison.Ordinal);
}
