namespace ZabbixDR.Engine.Tests.Recovery.Simulation;

/// <summary>What the scripts for a single server do to its settings, its WAL and Debian's start.conf.</summary>
/// <remarks>The scripts themselves run in SingleServerScriptTests, and on the lab in SingleServerChainTests.</remarks>
internal static class SimulatedSingleServer
{
    public const string Unit = "postgresql@17-main.service";
    public const string StartConf = "/etc/postgresql/17/main/start.conf";
    public const string Automatic = "auto\n";

    /// <summary>Stands for the current postgresql.auto.conf. A backup does not have it.</summary>
    public const string Settings = "current.conf";

    /// <summary>Stands for the segment with the last commits. The archive does not have it.</summary>
    public const string LastWal = "pg_wal/unarchived";

    public static void Install(SimulatedNode node)
    {
        node.Files.Write(StartConf, Automatic);
        node.Files.Write($"{SimulatedPostgres.Directory}/{Settings}", "");
        node.Files.Write($"{SimulatedPostgres.Directory}/{LastWal}", "");
    }

    public static void EditStartConf(SimulatedNode node, string addition) =>
        node.Files.Write(StartConf, addition.Length == 0 ? Automatic : $"{addition["1i ".Length..]}\n{Automatic}");

    public static void Carry(SimulatedNode node, string script, string from, string to)
    {
        var file = script is SimulatedScripts.CarrySettings or SimulatedScripts.MoveSettings ? Settings : LastWal;
        if (node.Deployment.Patroni.Serves(node, from))
        {
            node.Deployment.Violate($"{file} was copied while the old server could still change it");
        }

        // Without other files, those of the backup become the current ones once their recovery target is removed.
        if (node.Files.Has($"{from}/{file}") || from == to)
        {
            node.Files.Write($"{to}/{file}", "");
        }

        if (script == SimulatedScripts.MoveSettings)
        {
            node.Files.Remove($"{from}/{file}");
        }
    }

    /// <summary>What must hold when the unit starts.</summary>
    public static void Started(SimulatedNode node)
    {
        if (node.Files.Text(StartConf) != Automatic)
        {
            node.Deployment.Violate("the unit was started while start.conf says disabled");
        }

        if (!node.Files.Has($"{SimulatedPostgres.Directory}/{Settings}"))
        {
            node.Deployment.Violate("PostgreSQL runs with the settings of the backup");
        }
    }
}
