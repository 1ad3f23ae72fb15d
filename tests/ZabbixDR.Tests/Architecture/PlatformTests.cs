namespace ZabbixDR.Tests.Architecture;

/// <summary>The management host may run Windows. The nodes never do.</summary>
public sealed class PlatformTests
{
    // These work with files of the management host. Some also take the name from a path that can be on either side,
    // which GetFileName does correctly on every platform.
    private static readonly string[] s_local =
    [
        "CopiesInRepository", "PrivateFolder", "RebuildNeeds", "RestoreManagementHost", "SealedCopy", "SnapshotStore",
        "GivenKeys", "TopologyCopy", "FormerHosts", "ConfigurationOmissions",
        "AppendedLine", "ArchiveReader", "ConfigurationArchiveFile", "ConfigurationArchives", "ConfigurationRetention",
        "ArchiveStore", "BackupStore`1", "StoredBackups", "CopySeed", "DiscoverPatroni", "DiscoveredDeployment",
        "DraftDefaults", "DriftErrors", "DurableFile", "EtcdRestorePlan", "EtcdSnapshotCopies", "ExportReport",
        "ExportRunbook", "FetchFile", "FilePattern", "InitializationPlan", "JobTrial", "LocalFiles", "LostFile",
        "LostServices", "ModuleRun", "NamedPath", "NamelessFile", "NewestArchive", "PlaceholderDraft", "PrepareFiles",
        "PutPatroniConfiguration", "RebuildPossible", "RelayedSocket", "RunbookCurrent", "SaveTopology",
        "ScriptedArchive", "ScriptedBackups", "ScriptedName", "SnapshotRetention", "SshConfigReader", "SshKeygen",
        "SshRoute", "SshTokens", "StateFiles", "TaskTimers", "TestConfigurationBackup", "ThisMachine",
        "TopologyBuilder", "TopologyChanges", "TopologyReader", "TopologyText", "VerdictHook", "WholeFile",
        "WindowsShell", "YamlWriter", "JobFiles", "DraftKeys", "KeyFile", "KeepDaysRecord", "JobPowerShell",
        "YamlValue",
    ];

    [Fact]
    public void No_path_on_a_node_goes_through_the_rules_of_the_management_host()
    {
        var users = Staged.Engine.Calls.Where(call => call.Method.DeclaringType.FullName == "System.IO.Path")
            .Select(call => call.Caller).Except(s_local).Order().ToList();

        Assert.True(
            users.Count == 0,
            $"{string.Join(", ", users)}: System.IO.Path makes backslashes on Windows. Use UnixPath for a path on a "
            + "node. If all of its paths are on the management host, add the class to the list of this test.");
    }

    [Fact]
    public void Only_messages_have_the_line_ends_of_the_management_host()
    {
        string[] messages = ["BackupConsole", "ConfigurationManifest", "NodeErrors", "TopologyReadResult"];

        var users = Staged.Engine.Calls.Where(call => call.Method.Name is "get_NewLine" or "AppendLine" or "WriteLine"
                || call.Method is { Name: "ReplaceLineEndings", HasParameters: false })
            .Select(call => call.Caller).Except(messages).Order().ToList();

        Assert.True(users.Count == 0, $"{string.Join(", ", users)}: write \\n. On Windows this would be CR LF.");
    }
}
