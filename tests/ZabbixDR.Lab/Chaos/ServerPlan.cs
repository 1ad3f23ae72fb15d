using System.Security.Cryptography;

namespace ZabbixDR.Lab;

/// <summary>A single server and what happens to it, drawn from a seed.</summary>
internal sealed record ServerPlan(ServerLayout Layout)
{
    private static readonly DataFault[] s_faults = Enum.GetValues<DataFault>();

    // Tests name their seeds, so a new fault is drawn apart, and leaves the other draws of a seed as they are.
    private static readonly DataFault[] s_drawn = Array.FindAll(s_faults, one => one != DataFault.OldHostReturns);

    /// <summary>The cell of the matrix that stops the service; null if there are faults of the data instead.</summary>
    public FaultCell? Cell { get; init; }

    public DataFault[] Faults { get; init; } = [];

    /// <summary>What goes wrong during the first recovery after the last fault.</summary>
    public Disturbance? Second { get; init; }

    /// <summary>Whether the operator asks before a lost host is replaced, and then runs that Next.</summary>
    public bool AsksBeforeNewHost { get; init; }

    /// <param name="seed">The seed.</param>
    /// <param name="generation">Takes the place of the drawn one.</param>
    /// <param name="named">Takes the place of the drawn faults: a cell, or faults with + between them.</param>
    public static ServerPlan Draw(int seed, Generation? generation = null, string? named = null)
    {
        var random = RandomOf(seed);
        var drawn = OneOf([.. Generation.PlainServers]);
        var layout = new ServerLayout(generation ?? drawn)
        {
            IsDataMoved = OneIn(2),
            IsWalLinked = OneIn(2),
            HasSecondDatabase = OneIn(2),
            IsModuleOnHost = OneIn(3),
        };
        FaultCell[] cells = [.. FaultTable.Cells.Select(one => FaultTable.Adapt(one, layout.Generation))
            .Where(one => one.NeverActive is null && one.WhyNotOn(layout.Generation) is null)];
        var (cell, first) = (OneIn(5) ? OneOf(cells) : null, OneOf(s_drawn));
        first = RandomOf(-seed).Next(s_faults.Length) == 0 ? DataFault.OldHostReturns : first;

        // What was done by hand may do its harm only in the next recovery.
        var loss = OneOf([DataFault.HostLost, DataFault.DataDiskLost, DataFault.ControlFileDamaged]);
        var hasLoss = (OneIn(2) && first >= DataFault.RevertedSnapshot) || first == DataFault.TestRestore;
        var second = new Disturbance(OneOf(Enum.GetValues<DisturbanceKind>()), random.Next(5, 96));
        var plan = new ServerPlan(layout) { Second = OneIn(3) ? second : null, AsksBeforeNewHost = OneIn(2) };

        // A second fault needs a recovery.
        hasLoss |= plan.Second is not null && first is DataFault.ResetWal or >= DataFault.FinishedByHand;
        DataFault[] faults = hasLoss ? [first, loss] : [first];
        if (named is not null)
        {
            cell = cells.FirstOrDefault(one => $"{one}" == named);
            faults = cell is null ? [.. named.Split('+').Select(Parse)] : [];
        }

        return cell is null ? plan.With(faults) : plan with { Cell = cell, Second = null };

        bool OneIn(int count) => random.Next(count) == 0;

        T OneOf<T>(T[] values) => values[random.Next(values.Length)];
    }

    /// <summary>What somebody does by hand to a cluster, in every third seed.</summary>
    public static DataFault? DrawByHand(int seed)
    {
        var (random, faults) = (RandomOf(seed), Array.FindAll(s_faults, one => one >= DataFault.RevertedSnapshot));
        return random.Next(3) == 0 ? faults[random.Next(faults.Length)] : null;
    }

    public static DataFault Parse(string name) => Enum.GetNames<DataFault>().Contains(name)
        ? Enum.Parse<DataFault>(name)
        : throw new LabException($"'{name}' is no cell of this layout, and none of {string.Join(", ", s_faults)}");

    public override string ToString() =>
        $"{Layout}; {Cell?.ToString() ?? string.Join('+', Faults)}{(Second is null ? "" : $"; {Second}")}";

    // Random gives neighbouring seeds numbers that depend on each other, so some combinations would never come.
    private static Random RandomOf(int seed) => new(BitConverter.ToInt32(SHA256.HashData(BitConverter.GetBytes(seed))));

    // A fault of a volume needs that volume.
    private ServerPlan With(DataFault[] faults)
    {
        var needsVolume = Second?.Kind == DisturbanceKind.DiskFull
            || (faults.Contains(DataFault.HostLostVolumesSurvive) && !Layout.IsWalLinked);
        var layout = Layout with
        {
            IsDataMoved = Layout.IsDataMoved || needsVolume,
            IsWalLinked = Layout.IsWalLinked || faults.Contains(DataFault.WalVolumeLost),
        };
        return this with { Layout = layout, Faults = faults };
    }
}

/// <summary>A second fault on a single server.</summary>
/// <param name="Kind">What happens.</param>
/// <param name="Percent">How many of the recovery's steps have begun by then.</param>
internal sealed record Disturbance(DisturbanceKind Kind, int Percent)
{
    public override string ToString() => $"{Kind} at {Percent}% of the recovery";
}

internal enum DisturbanceKind { PowerCut, ShellKilled, DiskFull, HostLost }
