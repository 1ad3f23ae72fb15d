using System.Collections.Concurrent;
using System.Reflection;
using ZabbixDR.Engine.Nodes.Files;
using ZabbixDR.Engine.PgBackRest.Output;
using ZabbixDR.Engine.PgBackRest.Wal;
using ZabbixDR.Engine.Postgres;
using ZabbixDR.Engine.Runs.Locks;

namespace ZabbixDR.Engine.Tests.Recovery.Simulation;

/// <summary>
/// The scripts that steps send, by name: the file of an embedded script, the type and field of a constant, or the text
/// of a one-line script.
/// </summary>
internal static class SimulatedScripts
{
    public const string AppendJournal = "append-journal.sh";
    public const string ApplySettings = "apply-settings.sh";
    public const string AreThere = "MemberToPutBack.Script";
    public const string AskState = "StandaloneState.Script";
    public const string CarryHistory = "carry-history.sh";
    public const string CarrySettings = "carry-settings.sh";
    public const string CheckData = "check-data.sh";
    public const string CollectReplaced = "collect-replaced.sh";
    public const string Copy = "CopyMember.Script";
    public const string CopyTimeline = "copy-timeline.sh";
    public const string EditStartConf = "StartConfBlock.Script";
    public const string EmptyData = "EmptyDataDirectory.Script";
    public const string Fence = "FencedNode.Check";
    public const string FindLastCommit = "find-last-commit.sh";
    public const string FindManager = "find-manager.sh";
    public const string FollowLinks = "ServerToRecover.FollowScript";
    public const string ForgetUnit = "UnitForget.Script";
    public const string Free = "NodeLock.FreeScript";
    public const string Join = "JoinMember.Script";
    public const string LiftFence = "ServiceBlock.LiftScript";
    public const string ListStandbys = "list-standbys.sh";
    public const string MakeSeed = "make-seed.sh";
    public const string MoveAside = "MoveDataAside.Script";
    public const string MoveSettings = "MoveSettingsAside.Script";
    public const string OfOwner = "OwnerScript.Script";
    public const string PutBack = "put-data-back.sh";
    public const string PutFiles = "ExchangeFiles.EachFolder";
    public const string AfterPut = "ExchangeFiles.After";
    public const string PutInPlace = "PutCopyInPlace.Script";
    public const string ReadInstance = "read-instance.sh";
    public const string ReceiveFiles = "receive-folders.sh";
    public const string RestartService = "RestartService.Script";
    public const string Restore = "RestoreBeside.Script";
    public const string RestoreSet = "RestoreBackupSet.Script";
    public const string SaveWal = "save-wal.sh";
    public const string SeedAsOwner = "MakeSeed.Script";
    public const string Serve = "standalone-server.sh";
    public const string ServerFolder = "StandaloneServer.FolderScript";
    public const string SetFence = "ServiceBlock.SetScript";
    public const string StandAlone = "force-new-cluster.sh";
    public const string StartUnit = "unit-start.sh";
    public const string Swap = "SwapMember.Script";
    public const string Take = "take-lock.sh";
    public const string WalEnd = "wal-end.sh";
    public const string WhoServes = "ServerProcesses.Script";
    public const string WriteFile = "atomic-file.sh";

    public const string MakeFolder = "set -e; make_folder \"$@\"";
    public const string Mark = "set -e; mark \"$1\"";
    public const string Pause = "systemctl stop \"$1\" && sleep \"$2\"";
    public const string RemoveFiles = "set -e; remove \"$@\"";
    public const string RunAsOwner = "as_owner \"$@\"";
    public const string WriteAdvice = "printf '%s\\n' \"$@\" >\"$0/advice\"";

    // Functions that stand before a script of root's. What they do is proven on real hosts.
    private static readonly string[] s_functions =
    [
        AsOwner.Functions,
        AsOwner.UserFunction + GuardedNode.Holder,
        GuardedNode.Holder,
        StandaloneServer.Prelude,
        StandaloneServer.Functions,
        WalFormat.Function,
        $"{ConsoleLine.WithoutWarnings}\n",
    ];

    private static readonly ConcurrentDictionary<string, string> s_seen = new(StringComparer.Ordinal);
    private static readonly List<(string Name, string Text)> s_declared = [.. Declared()];

    public static string NameOf(string script) => s_seen.GetOrAdd(script, whole =>
    {
        var functions = s_functions.FirstOrDefault(start => whole.StartsWith(start, StringComparison.Ordinal)) ?? "";
        var own = whole[functions.Length..];

        // The fence is put together around its check.
        var isFence = own.Contains(s_declared.Single(one => one.Name == Fence).Text, StringComparison.Ordinal);
        return isFence ? Fence : s_declared.Find(one => one.Text == own).Name ?? own;
    });

    private static IEnumerable<(string Name, string Text)> Declared()
    {
        const BindingFlags Static = BindingFlags.Static | BindingFlags.Public | BindingFlags.NonPublic;
        var engine = typeof(AsOwner).Assembly;
        var files = engine.GetManifestResourceNames().Where(name => name.EndsWith(".sh", StringComparison.Ordinal));

        // coverlet adds a type whose constants have no value. Reading one throws, so only the engine's own types count.
        var constants =
            from type in engine.GetTypes()
            where type.FullName!.StartsWith("ZabbixDR.", StringComparison.Ordinal)
            from field in type.GetFields(Static)
            where field.IsLiteral && field.FieldType == typeof(string)
            select ($"{type.Name}.{field.Name}", (string)field.GetRawConstantValue()!);
        return files.Select(file => (file, NodeScript.Read(file))).Concat(constants);
    }
}
