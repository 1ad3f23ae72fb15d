namespace ZabbixDR.Engine.Etcd.Members;

/// <summary>A member in etcd's own list.</summary>
/// <param name="Name">Its name; empty where it has never started.</param>
/// <param name="ClientUrls">The client URLs that it advertises.</param>
public sealed record EtcdMemberEntry(string Name, IReadOnlyList<string> ClientUrls);
