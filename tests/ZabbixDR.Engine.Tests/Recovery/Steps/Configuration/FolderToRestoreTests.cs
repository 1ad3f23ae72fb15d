using ZabbixDR.Engine.Configuration.Archive;
using ZabbixDR.Engine.Configuration.Compare;
using ZabbixDR.Engine.Configuration.Paths;
using ZabbixDR.Engine.Recovery.Steps.Configuration;

namespace ZabbixDR.Engine.Tests.Recovery.Steps.Configuration;

public sealed class FolderToRestoreTests
{
    private static readonly PathPatterns s_covered = new(["/etc/patroni", "/usr/lib/zabbix/external*"]);
    private static readonly ManifestEntry[] s_archived =
    [
        Entry("/etc/patroni", "postgres"),
        Entry("/etc/patroni/config.yml", "postgres", ManifestEntryType.File),
        Entry("/etc/patroni/dcs.yml", "root", ManifestEntryType.File),
        Entry("/etc/patroni/pki", "postgres"),
        Entry("/etc/patroni/pki/ca.crt", "postgres", ManifestEntryType.File),
        Entry("/usr/lib/zabbix/externalscripts", "root"),
    ];

    [Fact]
    public void A_lost_folder_comes_whole_into_the_one_above_and_nothing_above_the_covered_paths_is_touched() =>
        Assert.Equal(
            [
                "/usr/lib/zabbix by /usr/lib/zabbix: /usr/lib/zabbix/externalscripts",
                "/etc by /etc: /etc/patroni /etc/patroni/config.yml /etc/patroni/dcs.yml /etc/patroni/pki "
                    + "/etc/patroni/pki/ca.crt",
            ],
            Sort([.. s_archived.Select(entry => entry.Path)]));

    [Fact]
    public void One_file_of_a_lost_folder_brings_the_folder_and_not_its_other_files() =>
        Assert.Equal(
            ["/etc by /etc: /etc/patroni /etc/patroni/pki /etc/patroni/pki/ca.crt"],
            Sort(["/etc/patroni/pki/ca.crt"]));

    [Fact]
    public void In_the_folder_of_another_account_root_works_from_above() =>
        Assert.Equal(
            ["/etc/patroni by /etc: /etc/patroni/dcs.yml"],
            Sort(["/etc/patroni/dcs.yml"], Entry("/etc/patroni", "postgres")));

    [Fact]
    public void Below_the_folder_of_another_account_that_account_works_itself() =>
        Assert.Equal(
            ["/etc/patroni/pki by /etc/patroni/pki: /etc/patroni/pki/ca.crt"],
            Sort(
                ["/etc/patroni/pki/ca.crt"],
                Entry("/etc/patroni", "postgres"),
                Entry("/etc/patroni/pki", "postgres")));

    [Fact]
    public void The_attributes_of_a_folder_are_changed_by_the_owner_of_the_one_above_and_after_its_files() =>
        Assert.Equal(
            [
                "/etc/patroni by /etc: /etc/patroni/dcs.yml",
                "/etc/patroni by /etc/patroni: /etc/patroni/pki",
                "/etc by /etc: /etc/patroni",
            ],
            Sort(
                ["/etc/patroni", "/etc/patroni/pki", "/etc/patroni/dcs.yml"],
                Entry("/etc/patroni", "nobody"),
                Entry("/etc/patroni/pki", "nobody")));

    [Fact]
    public void A_link_in_place_of_a_folder_is_replaced_and_not_followed() =>
        Assert.Equal(
            ["/etc by /etc: /etc/patroni /etc/patroni/config.yml"],
            Sort(["/etc/patroni/config.yml"], Entry("/etc/patroni", "root", ManifestEntryType.SymbolicLink)));

    private static ManifestEntry Entry(
        string path, string owner, ManifestEntryType type = ManifestEntryType.Directory) =>
        new(path, type, 0, "0755", owner, owner, 1, 1, DateTimeOffset.UnixEpoch, null, null);

    private static IEnumerable<string> Sort(string[] paths, params ManifestEntry[] live)
    {
        var folders = FolderToRestore.Sort(
            paths, EntryDifference.ByPath(s_archived), EntryDifference.ByPath(live), s_covered.Include);
        return folders.Select(folder => $"{folder.Folder} by {folder.Base}: {string.Join(' ', folder.Paths)}");
    }
}
