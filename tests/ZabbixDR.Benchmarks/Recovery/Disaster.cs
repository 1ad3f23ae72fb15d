using ZabbixDR.Lab;

namespace ZabbixDR.Benchmarks;

/// <summary>A disaster on the lab, with the module's recovery from it and the manual's.</summary>
internal abstract class Disaster(TwoSiteLab lab)
{
    /// <summary>Several times what a recovery of 20 GiB takes on two cores.</summary>
    public static readonly TimeSpan Limit = TimeSpan.FromHours(1);

    protected const string ActiveServer = "status = 3";

    public TwoSiteLab Lab => lab;

    public abstract string Name { get; }

    /// <summary>The command of the module.</summary>
    public abstract string Command { get; }

    /// <summary>The section of the printed runbook.</summary>
    public abstract string Section { get; }

    /// <summary>The step of that section before which the recovery is complete; null for its end.</summary>
    public virtual string? EndsBefore => null;

    /// <summary>The hosts that are replaced by new ones.</summary>
    public virtual IReadOnlyList<string> NewHosts => [];

    /// <summary>Whether nothing can be written when the recovery begins.</summary>
    public virtual bool StopsWrites => false;

    /// <summary>Whether the recovery stops the Zabbix servers that ran when it began.</summary>
    public virtual bool StopsZabbix => false;

    /// <summary>The highest ratio to the time by hand, until Zabbix writes.</summary>
    public virtual double Goal => 0.9;

    /// <summary>The same disaster with the module's defaults, if those do more than the procedure by hand.</summary>
    public virtual Disaster? WithDefaults => null;

    /// <summary>The last moment that a point-in-time recovery keeps.</summary>
    public DateTimeOffset Target { get; protected set; }

    /// <summary>Once, before all runs.</summary>
    public virtual Task SetUpAsync() => Task.CompletedTask;

    /// <summary>After each run: gives the next one the same start.</summary>
    public virtual Task CleanUpAsync() => Lab.ResetAsync();

    public abstract Task CauseAsync(OperatorShell shell);

    /// <summary>An SQL condition: Zabbix has written to the recovered service since a time.</summary>
    public virtual string IsRecovered(DateTimeOffset since) => HasReported(ActiveServer, since);

    /// <summary>Evaluates further goals for the time without writes, in seconds.</summary>
    public virtual bool MeetsOutageGoal(double ours, double ratio) => true;

    // Each server of Zabbix writes the time into ha_node every 5 s, in whole seconds.
    protected static string HasReported(string server, DateTimeOffset since) =>
        $"EXISTS (SELECT FROM ha_node WHERE {server} AND lastaccess > {since.ToUnixTimeSeconds()})";

    protected Task RunPgBackRestAsync(string host, params string[] arguments)
    {
        var stanza = Lab.Plan.Generation.IsSingle ? "zabbix" : "zabbix-cluster";
        return Lab.ExecCheckedAsync(
            host, ["runuser", "-u", "postgres", "--", "pgbackrest", $"--stanza={stanza}", .. arguments], Limit);
    }
}
