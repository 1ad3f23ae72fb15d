using System.Security.Cryptography;
using System.Text;
using ZabbixDR.Engine.Nodes;
using ZabbixDR.Engine.Nodes.Files;

namespace ZabbixDR.Engine.Lab.Tests.Nodes.Files;

[Collection(EngineLabTestGroup.Name)]
public sealed class NodeFilesTests(EngineLabFixture fixture) : IAsyncLifetime
{
    private const string Host = "zbx-siteA";
    private const string Folder = "/var/tmp/zdr-files";
    private const int SmallDisk = 256 * 1024;
    private static readonly TimeSpan Limit = TimeSpan.FromMinutes(1);
    private readonly FileAttributesOnNode _tight = new(
        "root", "zabbix", UnixFileMode.UserRead | UnixFileMode.UserWrite | UnixFileMode.GroupRead);

    private IChangingNode Node => fixture.Changing(Host);

    // A disk that can be filled.
    public async ValueTask InitializeAsync() =>
        await fixture.ShellAsync(
            Host,
            $"mkdir -p {Folder}/full; mount -t tmpfs -o size={SmallDisk},mode=755 tmpfs {Folder}/full; "
                + $"echo old >{Folder}/full/file");

    public async ValueTask DisposeAsync() => await fixture.ShellAsync(Host, $"umount {Folder}/full; rm -rf {Folder}");

    [Fact]
    public async Task Files_with_odd_names_are_listed_inspected_read_and_summed()
    {
        string[] names =
        [
            "-rf", "with space", "new\nline", "last\n", "back\\slash", "zähler-日本", "'quote'\"", "$(reboot)", " ",
            new string('n', 250),
        ];
        await fixture.ShellAsync(
            Host,
            "cd \"$1\"; shift; for name; do printf 'of %s' \"$name\" >\"./$name\"; chmod 4640 \"./$name\"; "
                + "chown zabbix \"./$name\"; done",
            [Folder, .. names]);

        var listed = await NodeFiles.ListAsync(Node, Folder, CancellationToken.None);

        Assert.Equal(
            names.Append("full").Select(name => $"{Folder}/{name}").Order(StringComparer.Ordinal),
            listed.Select(file => file.Path));
        foreach (var name in names)
        {
            var path = $"{Folder}/{name}";
            var file = (await NodeFiles.StatAsync(Node, path, CancellationToken.None))!;
            Assert.Equal(Assert.Single(listed, one => one.Path == path), file);
            var sum = await NodeFiles.Sha256Async(Node, path, Limit, CancellationToken.None);
            Assert.Equal(
                $"{file.Size} {file.Owner} {file.Group} {Convert.ToString((int)file.Mode, 8)} "
                    + $"{file.Modified.ToUnixTimeSeconds()}\n{sum}  -\n",
                await fixture.ShellAsync(Host, "stat -c '%s %U %G %a %Y' \"$1\"; sha256sum <\"$1\"", path));
            Assert.Equal(
                $"of {name}",
                Encoding.UTF8.GetString(await NodeFiles.ReadAsync(Node, path, 1000, CancellationToken.None)));
        }
    }

    [Fact]
    public async Task Every_kind_is_reported()
    {
        await fixture.ShellAsync(Host, $"cd {Folder}; touch f; mkdir d; chmod 1777 d; ln -s /nowhere l; mkfifo o");

        foreach (var (name, kind) in new[]
        {
            ("f", NodeFileKind.File),
            ("d", NodeFileKind.Directory),
            ("l", NodeFileKind.Link),
            ("o", NodeFileKind.Other),
        })
        {
            Assert.Equal(kind, (await NodeFiles.StatAsync(Node, $"{Folder}/{name}", CancellationToken.None))!.Kind);
        }

        Assert.Equal(
            Convert.ToInt32("1777", 8),
            (int)(await NodeFiles.StatAsync(Node, $"{Folder}/d", CancellationToken.None))!.Mode);
        Assert.Equal(5, (await NodeFiles.ListAsync(Node, Folder, CancellationToken.None)).Count);
        Assert.Empty(await NodeFiles.ListAsync(Node, $"{Folder}/d", CancellationToken.None));
    }

    [Fact]
    public async Task What_is_missing_differs_from_what_cannot_be_known()
    {
        Assert.Null(await NodeFiles.StatAsync(Node, $"{Folder}/none", CancellationToken.None));
        Assert.Equal(
            "NodeFileForbidden",
            await IdOfAsync(() => NodeFiles.StatAsync(Node, "/root/none", CancellationToken.None, "zabbix")));
        Assert.Equal(
            "NodeFileMissing",
            await IdOfAsync(() => NodeFiles.ListAsync(Node, $"{Folder}/none", CancellationToken.None)));
        Assert.Equal(
            "NodeFileMissing",
            await IdOfAsync(() => NodeFiles.Sha256Async(Node, $"{Folder}/none", Limit, CancellationToken.None)));
        Assert.Equal(
            "NodeFileFailed",
            await IdOfAsync(() => NodeFiles.ListAsync(Node, $"{Folder}/full/file", CancellationToken.None)));
        Assert.Equal(
            "NodeFileTooLarge",
            await IdOfAsync(() => NodeFiles.ReadAsync(Node, $"{Folder}/full/file", 3, CancellationToken.None)));
        Assert.Equal(
            "NodePathInvalid", await IdOfAsync(() => NodeFiles.StatAsync(Node, "relative", CancellationToken.None)));
    }

    [Fact]
    public async Task A_large_file_is_copied_byte_for_byte()
    {
        await fixture.ShellAsync(Host, $"head -c 20000000 /dev/urandom >{Folder}/large");
        using var hash = SHA256.Create();
        await using (var sink = new CryptoStream(Stream.Null, hash, CryptoStreamMode.Write))
        {
            await NodeFiles.CopyToAsync(Node, $"{Folder}/large", sink, Limit, CancellationToken.None);
        }

        Assert.Equal(
            $"{Convert.ToHexStringLower(hash.Hash!)}  -\n",
            await fixture.ShellAsync(Host, $"sha256sum <{Folder}/large"));
    }

    [Fact]
    public async Task A_file_is_written_whole_with_owner_and_mode_whatever_its_name()
    {
        var path = $"{Folder}/directory\n/{new string('n', 255)}";
        await fixture.ShellAsync(Host, "mkdir \"${1%/*}\"", path);

        await NodeFiles.WriteAsync(Node, path, "content"u8.ToArray(), _tight, CancellationToken.None);

        Assert.Equal(
            "640 root zabbix 1\ncontent",
            await fixture.ShellAsync(Host, "stat -c '%a %U %G %h' \"$1\"; cat \"$1\"", path));
        Assert.Equal("1\n", await fixture.ShellAsync(Host, "find \"${1%/*}\" -mindepth 1 -printf x | wc -c", path));
    }

    [Fact]
    public async Task A_large_file_is_written_out_of_a_stream_and_a_short_stream_writes_nothing()
    {
        const int Length = 64 * 1024 * 1024;
        var content = new byte[Length];
        Random.Shared.NextBytes(content);
        var path = $"{Folder}/large";

        await NodeFiles.WriteAsync(
            Node, path, new MemoryStream(content), Length, _tight, Limit, CancellationToken.None);

        var sum = Convert.ToHexStringLower(SHA256.HashData(content));
        Assert.Equal($"{sum}  -\n", await fixture.ShellAsync(Host, $"sha256sum <{path}"));
        var error = await Assert.ThrowsAsync<DrException>(() => NodeFiles.WriteAsync(
            Node, path, new MemoryStream(content, 0, 1000), Length, _tight, Limit, CancellationToken.None));
        Assert.Contains("only a part of the content arrived", error.Message, StringComparison.Ordinal);
        Assert.Equal($"full\nlarge\n{sum}  -\n", await fixture.ShellAsync(Host, $"ls -A {Folder}; sha256sum <{path}"));
    }

    [Fact]
    public async Task What_cannot_be_written_is_reported_and_leaves_nothing_behind()
    {
        Assert.Equal("NodeDiskFull", await IdOfAsync(() => WriteAsync($"{Folder}/full/file", new byte[2 * SmallDisk])));
        Assert.Equal("NodeFileMissing", await IdOfAsync(() => WriteAsync($"{Folder}/none/file", [1])));
        Assert.Equal(
            "NodeOwnerUnknown",
            await IdOfAsync(() => WriteAsync($"{Folder}/full/file", [1], _tight with { Owner = "no-such-user" })));
        Assert.Equal("NodeFileFailed", await IdOfAsync(() => WriteAsync($"{Folder}/full", [1])));

        Assert.Equal("full\nfull/file\n", await fixture.ShellAsync(Host, $"cd {Folder}; find * | sort"));
        Assert.Equal("old\n", await fixture.ShellAsync(Host, $"cat {Folder}/full/file"));
    }

    private Task WriteAsync(string path, byte[] content, FileAttributesOnNode? attributes = null) =>
        NodeFiles.WriteAsync(Node, path, content, attributes ?? _tight, CancellationToken.None);

    private static async Task<string> IdOfAsync(Func<Task> work) => (await Assert.ThrowsAsync<DrException>(work)).Id;
}
