namespace ZabbixDR.Engine.Topology;

/// <summary>The folder of Patroni's keys in etcd.</summary>
internal static class PatroniFolder
{
    public static string Of(PatroniSettings settings) => $"{settings.Namespace.TrimEnd('/')}/{settings.Scope}";
}
