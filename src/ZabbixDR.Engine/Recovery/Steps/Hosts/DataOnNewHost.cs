using ZabbixDR.Engine.Recovery.Steps.Etcd;
using ZabbixDR.Engine.Recovery.Steps.Files;
using ZabbixDR.Engine.Recovery.Steps.Postgres;

namespace ZabbixDR.Engine.Recovery.Steps.Hosts;

/// <summary>The steps for data that a host has before its rebuild, such as what its packages have created.</summary>
internal static class DataOnNewHost
{
    private const string OldEtcdData = "A new member must start without data. Nothing is deleted.";
    private const string OldPostgresData = "The server gets its data in an empty directory. Nothing is deleted.";

    /// <summary>Moves a server's old data aside.</summary>
    public static DrPlanStep MoveAside(ServerToRecover server, string user) => MoveDataAside.Plan(
        server.Node,
        server.Unit,
        user,
        server.DataDirectory,
        server.AsidePath,
        server.AsideMark,
        OldPostgresData) with
    {
        Id = $"move-data-{server.Node.Name}",
    };

    /// <summary>Moves the data of a member of etcd aside.</summary>
    public static IEnumerable<DrPlanStep> MoveAside(MemberToRejoin member) => member.MoveAside(OldEtcdData);
}
