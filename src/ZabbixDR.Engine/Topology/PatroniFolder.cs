namespace ZabbixDR.Engine.Topology;

/// <summary>The folder of Patroni's keys in etcd.</summary>
internal static class PatroniFolder
{
    public static string Of(PatroniSettings settings) => Of(settings.Namespace, settings.Scope);

    /// <summary>With one leading slash and no double ones, as AbstractDCS in Patroni's dcs/__init__.py.</summary>
    public static string Of(string? prefix, string scope) =>
        $"/{string.Join('/', $"{prefix ?? "service"}/{scope}".Split('/', StringSplitOptions.RemoveEmptyEntries))}";

    /// <summary>The folder of all clusters with this namespace.</summary>
    public static string OfNamespace(string? prefix) => Of(prefix, "");
}
