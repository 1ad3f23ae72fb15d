using System.Runtime.InteropServices;
using System.Text.RegularExpressions;
using ZabbixDR.Engine.Configuration;
using ZabbixDR.Engine.Configuration.Paths;
using ZabbixDR.Engine.Configuration.Store;
using ZabbixDR.Engine.Configuration.Tar;
using ZabbixDR.Engine.Evidence.Runbook;
using ZabbixDR.Engine.Files;
using ZabbixDR.Engine.Nodes;
using ZabbixDR.Engine.Tests.Nodes;

namespace ZabbixDR.Engine.Tests.Configuration;

public sealed partial class ConfigurationArchivesTests
{
    private const string Key = "5a0c2b7de1f94386a7b0c9d8e7f60514";

    // Two blanks and a colon at the ends: a shell must not change the key.
    private const string HardKey = " it's $HOME \"and\" \\n `date` : 0123456789 ";

    [Fact]
    public async Task ACLs_extended_attributes_and_exact_times_come_back()
    {
        using var local = new LocalArchives();
        var file = local.Write("secret", "psk");
        SetAttribute(file, "user.binary", [0, 10, 255, 61, 10]);
        SetAttribute(file, "system.posix_acl_access", ReadableByUser(1));
        File.SetLastWriteTimeUtc(file, new DateTime(2001, 2, 3, 4, 5, 6, DateTimeKind.Utc).AddTicks(1_234_567));

        var backup = await local.BackUpAsync();
        var expanded = await ExpandAsync(local, backup.Path);

        var copy = Path.Combine(expanded, "localhost" + file);
        Assert.Equal(GetAttribute(file, "user.binary"), GetAttribute(copy, "user.binary"));
        Assert.Equal(GetAttribute(file, "system.posix_acl_access"), GetAttribute(copy, "system.posix_acl_access"));
        Assert.Equal(File.GetLastWriteTimeUtc(file), File.GetLastWriteTimeUtc(copy));
    }

    [Theory]
    [InlineData(Key)]
    [InlineData(HardKey)]
    public async Task The_documented_commands_verify_and_open_an_encrypted_archive(string key)
    {
        using var local = new LocalArchives(key);
        local.Write("zabbix/agent.psk", "canary");

        var backup = await local.BackUpAsync();

        Assert.True(backup.IsEncrypted);
        Assert.Equal(-1, File.ReadAllBytes(backup.Path).AsSpan().IndexOf("canary"u8));
        var home = Directory.CreateDirectory(Path.Combine(local.Target, "home")).FullName;
        File.Copy(backup.Path, Path.Combine(home, "config.enc"));
        var script = $"{DocumentedCommands()}tar -xzOf ~/config.tar.gz localhost{local.Content}/zabbix/agent.psk";
        var type = """printf '%s\n' "$1" | HOME=$2 bash -ec "$3" """;
        var typing = new ObservingCommand("sh", "-c", type, "sh", key, home, script);
        Assert.Equal("valid\ncanary", (await LocalNode.Here().RunAsync(typing, CancellationToken.None)).Output);
    }

    [Theory]
    [InlineData(null)]
    [InlineData(Key)]
    public async Task A_test_reads_everything_and_finds_it_complete(string? key)
    {
        using var local = new LocalArchives(key);
        local.Write("a/b/c", "x");
        local.Write("big", new string('x', 3_000_000));
        File.CreateSymbolicLink(Path.Combine(local.Content, "link"), "/nowhere/at/all");

        var backup = await local.BackUpAsync();
        var tested = await local.TestAsync(backup.Path);

        Assert.Equal(DrConfigurationBackupStatus.Complete, tested.Status);
        Assert.Equal((2, backup.Sha256, backup.Size), (tested.Files, tested.Sha256, tested.Size));
        Assert.Equal(UnixFileMode.UserRead | UnixFileMode.UserWrite, File.GetUnixFileMode(backup.Path));
        var (listed, failures) =
            await new ArchiveStore(local.Archives, local.Target).ListAsync(false, CancellationToken.None);
        Assert.Empty(failures);
        Assert.Equal((backup.Path, DrConfigurationBackupStatus.Complete), (listed[0].Path, listed[0].Status));
        Assert.Single(listed);
    }

    [Fact]
    public async Task Any_changed_byte_of_an_encrypted_archive_is_noticed()
    {
        using var local = new LocalArchives(Key);
        local.Write("a", "x");
        var backup = await local.BackUpAsync();
        var content = File.ReadAllBytes(backup.Path);
        for (var at = 0; at < content.Length; at += 1 + (content.Length / 150))
        {
            var changed = (byte[])content.Clone();
            changed[at] ^= 1;
            File.WriteAllBytes(backup.Path, changed);

            Assert.Equal(DrConfigurationBackupStatus.Damaged, (await local.TestAsync(backup.Path)).Status);
        }

        File.WriteAllBytes(backup.Path, [.. content, 0]);
        Assert.Equal(DrConfigurationBackupStatus.Damaged, (await local.TestAsync(backup.Path)).Status);
    }

    [Fact]
    public async Task An_archive_without_encryption_does_not_pass_where_there_is_a_key()
    {
        using var local = new LocalArchives(Key);
        local.Write("a", "x");
        var plain = local.Topology with { Configuration = local.Topology.Configuration! with { Key = null } };
        using var other = new LocalArchives { Topology = plain };
        var backup = await other.BackUpAsync();

        var tested = await local.TestAsync(backup.Path);

        Assert.Equal(DrConfigurationBackupStatus.NotEncrypted, tested.Status);
        Assert.Contains("not encrypted", tested.Reason, StringComparison.Ordinal);
        var (listed, _) = await new ArchiveStore(local.Archives, other.Target).ListAsync(false, default);
        Assert.Equal(DrConfigurationBackupStatus.NotEncrypted, Assert.Single(listed).Status);
        var sealedOne = await local.BackUpAsync();
        var error = await Assert.ThrowsAsync<DrException>(() => other.TestAsync(sealedOne.Path));
        Assert.Equal("ConfigurationKeyMissing", error.Id);
    }

    [Fact]
    public async Task A_key_that_can_be_guessed_is_refused_before_anything_is_read()
    {
        using var local = new LocalArchives("Summer2026!");

        var error = await Assert.ThrowsAsync<DrException>(local.BackUpAsync);

        Assert.Equal("ConfigurationKeyWeak", error.Id);
        Assert.Contains("openssl rand -hex 32", error.Message, StringComparison.Ordinal);
        Assert.DoesNotContain("Summer", error.Message, StringComparison.Ordinal);
        Assert.False(Directory.Exists(local.Target));
    }

    [Fact]
    public async Task What_the_topology_excludes_is_not_in_the_archive()
    {
        using var local = new LocalArchives(null, "cache", "logs/*.log");
        local.Write("cache/a", "x");
        local.Write("logs/a.log", "x");
        local.Write("logs/a.conf", "x");
        local.Write("logs/deep/b.log", "x");

        var names = await ShellAsync($"tar -tzf '{(await local.BackUpAsync()).Path}'");

        Assert.Equal(
            ["", "logs/", "logs/a.conf", "logs/deep/", "logs/deep/b.log", "manifest.json"],
            names.TrimEnd('\n').Split('\n')
                .Select(name => name.Replace($"localhost{local.Content}/", "", StringComparison.Ordinal))
                .Order(StringComparer.Ordinal));
    }

    [Fact]
    public async Task The_manifest_has_what_a_rebuild_needs_beside_the_files()
    {
        using var local = new LocalArchives();
        local.Write("a", "x");

        var backup = await local.BackUpAsync();
        var manifest = await local.Archives.ReadManifestAsync(backup.Path, CancellationToken.None);

        var facts = manifest.Nodes.Single().Facts!;
        Assert.Equal(Environment.MachineName, facts.HostName);
        Assert.Contains(facts.Users, user => user.StartsWith("root:x:0:0:", StringComparison.Ordinal));
        Assert.Contains(facts.Groups, group => group.StartsWith("root:x:0:", StringComparison.Ordinal));
        Assert.NotEmpty(facts.System);
        Assert.Contains(facts.Packages, package => package.StartsWith("bash ", StringComparison.Ordinal));
    }

    // The messages of GNU tar 1.34.
    [Fact]
    public void Only_messages_about_missing_files_are_complaints() => Assert.Equal(
        ["/etc/zabbix/a: file changed as we read it", "/etc/zabbix/b: Cannot open: Permission denied"],
        NodeTar.Complaints(
            """
            tar: POSIX ACL support is not available
            tar: etc/zabbix/run: socket ignored
            tar: etc/zabbix/a: file changed as we read it
            tar: etc/zabbix/b: Warning: Cannot open: Permission denied
            tar: Exiting with failure status due to previous errors
            """));

    [Fact]
    public async Task A_node_that_sends_more_than_its_share_is_abandoned()
    {
        using var local = new LocalArchives();
        local.Write("big", new string('x', 3_000_000));
        Directory.CreateDirectory(local.Target);
        var source = new ConfigurationSource(
            LocalNode.Here(), null, [new ConfigurationPath(local.Content, false, "")], []);

        var error = await Assert.ThrowsAsync<DrException>(
            () => NodeSpool.ReadAsync(source, local.Topology, local.Target, 2_000_000, CancellationToken.None));

        Assert.Equal("ConfigurationTooLarge", error.Id);
        Assert.Equal("here", error.Node);
    }

    private static string DocumentedCommands()
    {
        var text = EmbeddedText.Read("shared-steps.md", typeof(Procedure));
        return ShellBlock().Match(text, text.IndexOf("# Decrypt the", StringComparison.Ordinal)).Groups[1].Value;
    }

    private static async Task<string> ExpandAsync(LocalArchives local, string archive)
    {
        var expanded = Directory.CreateDirectory(Path.Combine(local.Target, "expanded")).FullName;
        await ShellAsync($"tar -xzpf '{archive}' -C '{expanded}' --acls --xattrs --xattrs-include='*'");
        return expanded;
    }

    private static async Task<string> ShellAsync(string script) =>
        (await LocalNode.Here().RunAsync(new ObservingCommand("sh", "-ec", script), CancellationToken.None)).Output;

    // acl(5) as the kernel stores it: version 2, then tag, permissions and id of each entry.
    private static byte[] ReadableByUser(uint user)
    {
        const uint Nobody = uint.MaxValue;
        (ushort Tag, ushort Rights, uint Id)[] entries =
            [(1, 6, Nobody), (2, 4, user), (4, 4, Nobody), (0x10, 4, Nobody), (0x20, 0, Nobody)];
        return
        [
            2, 0, 0, 0,
            .. entries.SelectMany(entry => BitConverter.GetBytes(entry.Tag)
                .Concat(BitConverter.GetBytes(entry.Rights)).Concat(BitConverter.GetBytes(entry.Id))),
        ];
    }

    private static void SetAttribute(string path, string name, byte[] value) =>
        Assert.True(
            SetXattr(path, name, value, value.Length, 0) == 0, $"{name}: {Marshal.GetLastPInvokeErrorMessage()}");

    private static byte[] GetAttribute(string path, string name)
    {
        var value = new byte[256];
        var length = GetXattr(path, name, value, value.Length);
        return length >= 0 ? value[..(int)length] : throw new IOException($"{path} has no {name}");
    }

    [LibraryImport("libc", EntryPoint = "setxattr", SetLastError = true, StringMarshalling = StringMarshalling.Utf8)]
    private static partial int SetXattr(string path, string name, byte[] value, nint size, int flags);

    [LibraryImport("libc", EntryPoint = "getxattr", SetLastError = true, StringMarshalling = StringMarshalling.Utf8)]
    private static partial nint GetXattr(string path, string name, byte[] value, nint size);

    [GeneratedRegex("```sh\n(.*?)```", RegexOptions.Singleline)]
    private static partial Regex ShellBlock();
}
