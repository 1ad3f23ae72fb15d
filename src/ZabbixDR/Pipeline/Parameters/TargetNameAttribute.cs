using System.Collections;

namespace ZabbixDR.Pipeline.Parameters;

/// <summary>
/// Accepts a target by name, or as an object that is such a target. Refuses any other object, because PowerShell would
/// use its text or its Name property as the name. A file with the name of a node is not a node, and the node of a
/// snapshot is not a member to be removed.
/// </summary>
public sealed class TargetNameAttribute : ArgumentTransformationAttribute
{
    private const string Own = "ZabbixDR.";
    private const string SitePrefix = "site ";

    // The types whose objects are such targets, each with its name property. * stands for any type of the module.
    private static readonly string[] s_nodes = ["DrNode.Name", "DrTopologyNode.Name"];
    private static readonly string[] s_changedMembers = ["PatroniReset.Member", "PatroniRestart.Member"];
    private static readonly Dictionary<TargetKind, (string InWords, string[] Objects)> s_kinds = new()
    {
        [TargetKind.Node] = ("a node", [.. s_nodes, "PatroniMember.Name"]),
        [TargetKind.NodeOfAnything] = (
            "a node",
            [
                "*.Node", .. s_nodes, "DrNodeStatus.Name", "PatroniMember.Name", "PgStandby.Name", "EtcdMember.Name",
                "EtcdEndpoint.Name", "ZabbixHaNode.Name", .. s_changedMembers,
            ]),
        [TargetKind.EtcdNode] = ("a node with role etcd", [.. s_nodes, "EtcdMember.Node", "EtcdEndpoint.Name"]),
        [TargetKind.EtcdMember] = ("a member of etcd", [.. s_nodes, "EtcdMember.Id", "EtcdEndpoint.Name"]),
        [TargetKind.PatroniMember] = (
            "a member of Patroni",
            [.. s_nodes, "PatroniMember.Name", "PgStandby.Name", "PatroniPendingRestart.Member", .. s_changedMembers]),
        [TargetKind.PatroniCluster] = ("a Patroni cluster", ["PatroniCluster.Scope", "PatroniConfiguration.Scope"]),
        [TargetKind.LockedNode] = ("a lock or a node", [.. s_nodes, "DrLock.Node"]),
        [TargetKind.Run] = ("a run", ["DrRun.Id", "PgPointInTimeRestore.Id"]),
        [TargetKind.EtcdSnapshot] =
            ("an etcd snapshot", ["EtcdSnapshotFile.Path", "EtcdSnapshot.Path", "EtcdSnapshotCheck.Path"]),
        [TargetKind.ConfigurationBackup] = ("a configuration archive", ["DrConfigurationBackup.Path"]),
        [TargetKind.BackupSet] =
            ("a backup set", ["PgBackRestBackup.Label", "PgRecoveryTarget.Set", "PgRestoreDrill.Set"]),
        [TargetKind.ZabbixNode] = ("a node of Zabbix's cluster", [.. s_nodes, "ZabbixHaNode.Name"]),
        [TargetKind.ZabbixHost] = ("a Zabbix host", []),
        [TargetKind.Loss] = ("a site, a link or a node", [.. s_nodes, "DrSurvival.Lost"]),
        [TargetKind.Site] = ("a site", ["DrSurvival.Lost"]),
        [TargetKind.Topology] = ("a topology file", ["DrDeployment.Path", "DrTopology.Path"]),
        [TargetKind.Check] = ("a readiness check", ["DrCheck.Id"]),
    };

    private readonly TargetKind _kind;

    /// <param name="kind">What is named.</param>
    public TargetNameAttribute(TargetKind kind) => _kind = kind;

    /// <summary>
    /// True if another parameter may take an object that is no such target.
    /// </summary>
    public bool LeavesOthers { get; set; }

    /// <summary>
    /// Further properties that name the target, if the user has made them: in a custom object, a CSV row or with
    /// Select-Object.
    /// </summary>
    public string[] Properties { get; set; } = [];

    /// <summary>The types whose objects are such targets.</summary>
    internal IEnumerable<Type> Types =>
    [
        .. from parts in s_kinds[_kind].Objects.Select(one => one.Split('.'))
           from type in PipedObject.ModelTypes
           where parts[0] == type.Name || (parts[0] == "*" && type.GetProperty(parts[1]) is not null)
           select type,
        .. IsFile ? [typeof(FileInfo)] : Type.EmptyTypes,
    ];

    /// <summary>What a text stands for, in words.</summary>
    internal string PlainValue => $"the {(IsFile ? "path" : "name")} of {s_kinds[_kind].InWords}";

    /// <summary>Whether any result that belongs to a node names the target.</summary>
    internal bool TakesAnyWithNode => _kind == TargetKind.NodeOfAnything;

    private bool IsFile => _kind is TargetKind.Topology or TargetKind.EtcdSnapshot or TargetKind.ConfigurationBackup;

    /// <inheritdoc/>
    public override object? Transform(EngineIntrinsics engineIntrinsics, object? inputData)
    {
        var given = inputData is PSObject wrapped ? wrapped.BaseObject : inputData;
        return given switch
        {
            string text when _kind == TargetKind.Site => NameOfSite(text),
            null or string => given,
            IList several => several.Cast<object?>().Select(one => Transform(engineIntrinsics, one)).ToArray(),

            // An id that consists of digits: converted to text, it is what the user typed.
            _ when given.GetType().IsPrimitive => LanguagePrimitives.ConvertTo<string>(inputData),
            FileInfo file when IsFile => file.FullName,
            PathInfo path when IsFile => path.ProviderPath,
            _ when _kind == TargetKind.Site => NameOfSite(NameOf(PSObject.AsPSObject(inputData))),
            _ => NameOf(PSObject.AsPSObject(inputData)),
        };
    }

    private static string NameOfSite(string text) =>
        text.StartsWith(SitePrefix, StringComparison.OrdinalIgnoreCase) ? text[SitePrefix.Length..] : text;

    private string NameOf(PSObject target)
    {
        var (inWords, objects) = s_kinds[_kind];
        var type = target.OriginalType();
        foreach (var (wanted, property) in objects.Select(one => (one.Split('.')[0], one.Split('.')[1])))
        {
            var fits = type == PipedObject.Bag || type == Own + wanted
                || (wanted == "*" && type.StartsWith(Own, StringComparison.Ordinal));
            if (fits && target.Properties[property]?.Value?.ToString() is { Length: > 0 } name)
            {
                return name;
            }
        }

        var model = target.ModelType();
        var made = Properties.Where(name => model?.GetProperty(name) is null).Select(name => target.Properties[name]);
        if (made.OfType<PSNoteProperty>().FirstOrDefault()?.Value?.ToString() is { Length: > 0 } given)
        {
            return given;
        }

        var accepted = objects.Select(one => one.Split('.')).Select(
            one => one[0] == "*" ? $"any type of this module with a {one[1]}" : one[0]).Distinct();
        var message = $"An object of type {type} does not name {inWords}. "
            + $"Give a name, or an object of one of these types: {string.Join(", ", accepted)}.";
        throw LeavesOthers ? PipedObject.Declined(message) : new ArgumentTransformationMetadataException(message);
    }
}
