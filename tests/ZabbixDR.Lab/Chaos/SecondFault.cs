namespace ZabbixDR.Lab;

/// <summary>What goes wrong during a recovery, or what somebody has half done by hand before it.</summary>
internal sealed record SecondFault(ChaosRecovery Recovery, string Phase, SecondFaultKind Kind, string Node)
{
    public const string Etcd3Site = "B";

    private static readonly LabPlan s_lab = new("chaos", Generation.Default, Etcd3Site);

    /// <summary>What the operator types after the fault, before the first advice.</summary>
    public string[] Typed { get; init; } = Kind == SecondFaultKind.Abandoned ? ["Stop-DrRun"] : [];

    public bool IsByHand => Kind >= SecondFaultKind.Paused;

    public static SecondFault Draw(int seed)
    {
        var random = new Random(seed);
        if (random.Next(5) == 0)
            return new(OneOf(ChaosRecovery.All.Take(5)), "-", SecondFaultKind.Paused + random.Next(4), "pg-siteA");

        // Most ways on depend on which server is lost, so the servers are drawn more often.
        var recovery = OneOf(ChaosRecovery.All);
        var node = OneOf(s_lab.Hosts.Where(host => host.Site != recovery.Off)
            .SelectMany(host => Enumerable.Repeat(host, host.Has(LabPlan.PostgresRole) ? 3 : 1)));
        var hasDisk = !node.Has(LabPlan.ZabbixRole) && !recovery.Replaced.Contains(node.Site);
        return new(recovery, OneOf(recovery.Phases), (SecondFaultKind)random.Next(hasDisk ? 3 : 2), node.Name);

        T OneOf<T>(IEnumerable<T> values) => values.ElementAt(random.Next(values.Count()));
    }

    /// <summary>Reads a case in the form of <see cref="ToString"/>. A site may stand for the node.</summary>
    public static SecondFault Parse(string text) =>
        text.Split('/') is [var name, var phase, var fault, var node]
        && ChaosRecovery.All.FirstOrDefault(one => one.Name == name) is { } recovery
        && Enum.TryParse<SecondFaultKind>(fault, out var kind)
            ? new(recovery, phase, kind, s_lab.Hosts.Any(host => host.Site == node) ? node : s_lab.Host(node).Name)
            : throw new LabException($"'{text}' is not a case such as {Draw(1)}");

    public override string ToString() => $"{Recovery.Name}/{Phase}/{Kind}/{Node}";
}

internal enum SecondFaultKind
{
    LostForGood,
    LostAndBack,
    DiskFull,
    Abandoned,
    Paused,
    ClusterRemoved,
    StandbyPromoted,
    PgBackRestStopped,
}
