using System.Text.RegularExpressions;

namespace ZabbixDR.Lab.Tests;

// The off-site host is an account on the database host. It comes in through SSH, and its folder outlives the host.
public sealed partial class SingleServerRetentionTests
{
    private const string Original = "/mnt/backup/pgbackrest";
    private const string NewestCopy = "/srv/offsite/latest";

    private const string PrepareOffSite = """
        useradd -m offsite
        mkdir -p /mnt/backup/offsite; chown -R offsite: /mnt/backup/offsite; ln -s /mnt/backup/offsite /srv/offsite
        runuser -u offsite -- sh -ec 'cd; mkdir .ssh; ssh-keygen -q -t ed25519 -N "" -f .ssh/id_ed25519
            printf "%s\n" "HostName 127.0.0.1" "StrictHostKeyChecking accept-new" >.ssh/config'
        """;

    // After the first pass over the whole repository, rsync waits until the test has changed that repository.
    private const string HoldFirstPass = """
        rsync() {
            command rsync "$@" || return
            case $* in *--delete*) touch ~/copied; until [ -e ~/changed ]; do sleep 0.2; done ;; esac
        }
        """;

    [Fact]
    public async Task The_off_site_copy_of_the_manual_follows_a_backup_and_an_expiry_and_rebuilds_the_server()
    {
        var blocks = await ReadOffSiteBlocksAsync();
        Assert.Equal(4, blocks.Length);
        var (authorization, copy, verify, sendBack) = (blocks[0], blocks[1], blocks[2], blocks[3]);
        BeginBackups();
        Run("Backup-DrConfiguration; Invoke-PgBackRestBackup Full");
        await AdmitOffSiteAsync("postgres", authorization.Split("ssh-ed25519")[0]);
        var passphrase = await File.ReadAllTextAsync(Path.Combine(Lab.OperatorFolder, "pgbackrest-cipher-pass"));
        await OffSiteAsync("cat >passphrase", passphrase);

        await OffSiteAsync(copy);
        var (first, firstSets) = (await ShellAsync($"realpath {NewestCopy}"), await SetsInAsync(Original));
        var copying = OffSiteAsync($"{HoldFirstPass}\n{copy}");
        await ShellAsync("until [ -e ~offsite/copied ]; do sleep 0.2; done");
        Run("Invoke-PgBackRestBackup Full");
        var archived = await ArchiveWalAsync();
        await ShellAsync("touch ~offsite/changed");
        await copying;

        Assert.DoesNotContain(firstSets[0], await SetsInAsync(Original));
        Assert.Equal(await SetsInAsync(Original), await SetsInAsync(NewestCopy));
        Assert.Equal(firstSets, await SetsInAsync(first));
        await OffSiteAsync(verify);
        await RequireDamageNoticedAsync(verify, $"{NewestCopy}/backup/zabbix/{firstSets[1]}/pg_data/PG_VERSION.zst");

        await Lab.ReplaceAsync(Host);
        await ShellAsync($"rm -r {Original}");
        await AdmitOffSiteAsync("zabbixdr", "");
        await OffSiteAsync(sendBack);
        var folder = Path.GetDirectoryName(TopologyFile)!;
        Directory.Delete(folder, recursive: true);
        Run($"Restore-DrManagementHost {folder} {Lab.Plan.FirstServer.Address} {Original} -User zabbixdr "
            + $"-Key file:{Lab.OperatorFolder}/configuration.key -IdentityFile {Lab.OperatorFolder}/id_ed25519 "
            + $"-KnownHostsFile {Lab.OperatorFolder}/known_hosts");
        ConnectToNewHost();
        Run("Restore-DrCluster");

        await RequireServiceAsync(lostAfter: archived);
        RequireNoFailure("Test-PgBackRestRepository -Full");
    }

    private static async Task<string[]> ReadOffSiteBlocksAsync()
    {
        var page = await File.ReadAllTextAsync(Repository.In("docs/guide/storage.md"));
        var section = page.Split("\n## Copy a repository off site\n")[1].Split("\n## ")[0];
        return [.. Block().Matches(section).Select(match => match.Groups[1].Value)];
    }

    // The file is a hard link that the earlier copy shares, as in a real case of damage.
    private async Task RequireDamageNoticedAsync(string verify, string file)
    {
        Assert.Equal("2", await ShellAsync($"stat -c %h {file}"));
        await ShellAsync($"cp {file} /root/intact; echo damage >{file}");
        await OffSiteAsync($"! {{ {verify} }}");
        await ShellAsync($"cat /root/intact >{file}");
    }

    private Task<string> AdmitOffSiteAsync(string account, string options) => ShellAsync(
        $"{PrepareOffSite}\ninstall -d -o {account} -m 700 ~{account}/.ssh\n"
        + $"echo '{options}'\"$(cat ~offsite/.ssh/id_ed25519.pub)\" >>~{account}/.ssh/authorized_keys");

    private Task<CommandOutcome> OffSiteAsync(string commands, string? input = null) => Lab.ExecCheckedAsync(
        Host, ["runuser", "-u", "offsite", "--", "sh", "-c", $"cd\n{commands}"], TimeSpan.FromMinutes(5), input);

    private async Task<string[]> SetsInAsync(string repository) =>
        (await ShellAsync($"cd {repository}/backup/zabbix; ls -d 2*")).Split('\n');

    [GeneratedRegex(@"^```\w+\n(.*?)^```", RegexOptions.Multiline | RegexOptions.Singleline)]
    private static partial Regex Block();
}
