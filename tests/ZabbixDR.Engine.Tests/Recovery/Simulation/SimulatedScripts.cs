using System.Collections.Concurrent;
using System.Security.Cryptography;
using System.Text;
using ZabbixDR.Engine.Nodes.Files;
using ZabbixDR.Engine.Runs.Locks;

namespace ZabbixDR.Engine.Tests.Recovery.Simulation;

/// <summary>
/// The scripts that runbooks send, by their digest: one that was changed is unknown, until what it does now is
/// simulated here and its digest put in the place of the old one.
/// </summary>
internal static class SimulatedScripts
{
    public const string SetFence = "UnitFence: sets a fence, and lets systemd read it";
    public const string LiftFence = "UnitFence: lifts a fence, and lets systemd read that";
    public const string AreThere = "MemberToPutBack: tells of each path whether it is there";
    public const string Take = "NodeLock: takes the lock";
    public const string Free = "NodeLock: gives the lock back";
    public const string Fence = "FencedNode: runs a command under the fencing number";
    public const string WriteFile = "AtomicFile: writes a file";
    public const string StartUnit = "UnitStart: starts a transient unit";
    public const string ForgetUnit = "UnitForget: removes what a unit left";
    public const string Restore = "RestoreBeside: restores the snapshot";
    public const string Swap = "SwapMember: exchanges the data";
    public const string PutBack = "PutDataBack: puts the old data back";
    public const string MakeSeed = "MakeSeed: makes a fresh cluster's first data";
    public const string Copy = "CopyMember: copies the survivor's data";
    public const string StandAlone = "ForceNewCluster: makes the survivor a cluster of its own";
    public const string MoveAside = "MoveDataAside: moves the old data aside";
    public const string PutInPlace = "PutCopyInPlace: renames the recovered data";
    public const string WhoServes = "StopLeftoverServer: lists the processes of PostgreSQL on a data directory";
    public const string RestoreSet = "RestoreBackupSet: restores a set";
    public const string SeedCopy = "RestoreBackupSet: clones the tables in use";
    public const string Serve = "StandaloneServer: becomes the server";
    public const string AskState = "StandaloneState: asks the server for its state";
    public const string ServerFolder = "StandaloneServer: makes the folder of its socket";
    public const string Join = "JoinMember: starts a member of the new cluster";

    public const string SeedAsOwner = "MakeSeed: begins it as the data directory's owner";
    public const string RunAsOwner = "AsOwner: runs a program as the account that owns a folder";
    public const string RemoveFiles = "AsOwner: removes files and directories";
    public const string MakeFolder = "AsOwner: makes a directory of a user's";
    public const string PrepareAsOwner = "PrepareFiles: makes the folders above, and runs a program as their owner";
    public const string ReceiveFiles = "PrepareFiles: unpacks files beside their places";
    public const string PutFiles = "ExchangeFiles: exchanges files";
    public const string AfterPut = "ExchangeFiles: ends the exchange";
    public const string Mark = "AsOwner: writes that something was done";
    public const string RestartService = "RestartService: restarts a service";

    // Functions that stand before a script of root's. What they do is proven on real hosts.
    private static readonly string[] s_functions =
    [
        AsOwner.Functions,
        AsOwner.UserFunction + GuardedNode.Holder,
        GuardedNode.Holder,
    ];

    private static readonly ConcurrentDictionary<string, string> s_seen = new(StringComparer.Ordinal);
    private static readonly Dictionary<string, string> s_known = new(StringComparer.Ordinal)
    {
        ["D97E9D2B0BB67662"] = SeedAsOwner,
        ["1240E2C089445236"] = RunAsOwner,
        ["46D09B3B3C9302ED"] = RemoveFiles,
        ["9C6A2388B69BCA11"] = MakeFolder,
        ["F44165CE40B84582"] = SetFence,
        ["3466B9F23CFCB14A"] = LiftFence,
        ["7823823428713FDB"] = AreThere,
        ["505449EE38233BE6"] = Take,
        ["5AA5462C959B42F8"] = Free,
        ["77FD049210E34A0A"] = Fence,
        ["03C7FD48FB20763E"] = WriteFile,
        ["94FD3D3BD8F57A3A"] = StartUnit,
        ["B17A04BE8EC9C557"] = ForgetUnit,
        ["6960E3667B2D1759"] = Restore,
        ["6C1FA95092DEAE04"] = Swap,
        ["DB79EB164E681D93"] = PutBack,
        ["BD9D713D1A58674B"] = MakeSeed,
        ["F3DD71504FA5440D"] = Copy,
        ["BAF7DE8B6DC30A8B"] = StandAlone,
        ["B394F7A1EE638B7F"] = MoveAside,
        ["CC918BEE8F49D137"] = PutInPlace,
        ["86A48EC8FCD6D780"] = Join,
        ["AFA7409033DBBFA7"] = ServerFolder,
        ["0D1AC1B8B6E081AF"] = Serve,
        ["988BA15C4C1FAE96"] = AskState,
        ["C140C133F51F8B56"] = RestoreSet,
        ["6DAD48A6E2975509"] = SeedCopy,
        ["6E50AB1C9E29F479"] = WhoServes,
        ["B41B4DC4D6DC6C79"] = RestartService,
        ["D208154325C04AED"] = AfterPut,
        ["A6C86278A488D6C5"] = PutFiles,
        ["CEBDDA4E13FA8461"] = Mark,
        ["618037869187A556"] = ReceiveFiles,
        ["7065019951D661BB"] = PrepareAsOwner,
    };

    /// <summary>The name of a script.</summary>
    /// <exception cref="UnknownToSimulationException">It is not known, or was changed.</exception>
    public static string NameOf(string script) => s_seen.GetOrAdd(script, one =>
    {
        var own = one[(s_functions.FirstOrDefault(functions => one.StartsWith(functions, StringComparison.Ordinal))
            ?? "").Length..];
        var digest = Convert.ToHexString(SHA256.HashData(Encoding.UTF8.GetBytes(own)))[..16];
        return s_known.TryGetValue(digest, out var name)
            ? name
            : throw new UnknownToSimulationException($"the script of digest {digest}:\n{one}\n");
    });
}
