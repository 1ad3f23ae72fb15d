using ZabbixDR.Engine.Configuration.Store;
using ZabbixDR.Engine.Nodes.Secrets;
using ZabbixDR.Engine.Topology;

namespace ZabbixDR.Engine.Tests.Configuration.Store;

public sealed class TopologyCopyTests : IDisposable
{
    private const string Name = "zabbixdr-topology-prod-20260314T030000Z.tar.gz.enc";
    private const string Topology = """
        version: 1
        name: prod
        access: { identityFile: id, becomePassword: "file:../outside" }
        sites: { A: {} }
        nodes: { pg: { site: A, address: pg.example.org, roles: [postgres] } }
        postgres: { version: 17 }
        patroni: { scope: zabbix }
        pgbackrest: { stanza: zabbix, repository: { type: posix, path: /backup } }
        configuration: { directory: archives, key: "file:key", inRepository: true } # kept
        """;

    // Version 1 of the format. Never edit it.
    private const string Stored = """
        aG1hYy1zaGEyNTY6ZDBmMzFmOWQwYWI0NDA1Yzc3ZGE4YjEyMDAwMDljNzcxNGNhNWI2NTVjZDllMWI3MGY3ODA4ZWY3NzA2OTA0NgpTYWx0
        ZWRfX6c8LvWfcbjHwHkP7CuJfo2uErtsa1H9arvmJF9hEYzL2UalEQNUFXWF97ionkkmJcZcLoe90Fzkg3ErVQIi8fyx0+nHnlMeFFSdWu50
        ZBNzTwkoTFgDCfODA8tjRpxuswRcZPQHBTaB1pKfHknCOz9KldSYs3KAGoWragy4zsvI/wh88TWcaJklH+yrA/0nkwb1I+DT0AkHOaeFTC7Q
        F6IX9H0YiTcUYJTs4awjq5ASCDAN16/KIeAjI4pooERA+SUkL9poZhS+undMIg073gp5WSnQjM0fPc9NPTPGNmyVffGgLQM79I/19Te17HlF
        EvT9ueyt7LqH8sqZeiKO/wL6iBWIw6hMxUJrkbeW2OByLiFJj03kiG5btLAvHMR+AZaIYDxJu/JpGc+nqKpmQ1CnYNUQtZWI3sC+iAg1gqHY
        mvpiuYWS9e9rXKKsi4ydkesVwXtSbOYTeBrIXutf39sbHG+iaoYzrkYTDEKbqrL23dwdtCVInImV+VhXrblNdX29+HI2Uc6okJNGuxB5z+Ji
        P1NFmhTNySgARt0JimVXZRRGXb1HqEXq2IIhhHS4996VccAW5E/A5W/FbQwlu2+4CUpAjimQZRTKzojS0fx8rLzwI1AfZJK+GjYOe5Eji2Xt
        1ftb/ETMMcXi1DhgPmfx88rrRmJexETfaHkcZTmPmZC+3lWTKveQmJF8F5Y/emUyza0EN3RTjL20Q6QZNk+w/v0d+GjXhAhEBJDw8TegKgDR
        tj+YrxkUsug6cWnPCYpbX2IvapGwfWF1KvOkGqgriuRIZYVRc8IxBx5rsSLtoAhNNG1Rq6E=
        """;

    private static readonly Secret s_key = new("0123456789abcdef0123456789abcdef");

    private readonly string _folder = Directory.CreateTempSubdirectory("zabbixdr-copy-").FullName;

    public void Dispose() => Directory.Delete(_folder, recursive: true);

    [Fact]
    public async Task A_copy_has_the_named_files_but_neither_the_SSH_key_nor_its_own()
    {
        Directory.CreateDirectory($"{_folder}/dr");
        (string, string)[] files = [("t.yaml", Topology), ("id", "ssh"), ("key", s_key.Reveal()), ("../outside", "pw")];
        foreach (var (name, text) in files) await File.WriteAllTextAsync($"{_folder}/dr/{name}", text);

        var read = TopologyCopy.Read($"{_folder}/dr/t.yaml", s_key);
        using var file = await SealedCopy.MakeAsync(_folder, s_key, to => read.WriteAsync(to, Name, default), default);
        file.Position = 0;
        var copy = await TopologyCopy.OpenAsync(file, Name, s_key, default);

        Assert.Equal(["moved/access.becomePassword", "t.yaml"], copy.Files.Keys.Order());
        Assert.Equal(Topology.Replace("../outside", "moved/access.becomePassword"), copy.Text);
    }

    [Fact]
    public void The_setting_is_refused_without_a_key() => Assert.Contains(
        "inRepository",
        Assert.Throws<DrException>(
            () => TopologyReader.Parse("/t.yaml", Topology.Replace("key: \"file:key\", ", "")).Require()).Message);

    [Fact]
    public async Task A_stored_copy_opens() =>
        Assert.Equal("pw"u8.ToArray(), (await OpenAsync(Name, s_key, all => all)).Files["moved/access.becomePassword"]);

    [Fact]
    public async Task Another_key_and_a_short_changed_or_renamed_file_are_refused()
    {
        Assert.Equal("RepositoryCopyRefused", await RefuseAsync(Name, new(new string('x', 32)), all => all));
        Assert.Equal("RepositoryCopyRefused", await RefuseAsync(Name, s_key, all => all[..^16]));
        Assert.Equal("RepositoryCopyRefused", await RefuseAsync(Name, s_key, all => [.. all[..^1], (byte)~all[^1]]));
        Assert.Equal("TopologyCopyUnusable", await RefuseAsync(Name.Replace("2026", "2027"), s_key, all => all));

        async Task<string> RefuseAsync(string name, Secret key, Func<byte[], byte[]> change) =>
            (await Assert.ThrowsAsync<DrException>(() => OpenAsync(name, key, change))).Id;
    }

    private async Task<TopologyCopy> OpenAsync(string name, Secret key, Func<byte[], byte[]> change)
    {
        await File.WriteAllBytesAsync($"{_folder}/copy", change(Convert.FromBase64String(Stored)));
        using var file = File.OpenRead($"{_folder}/copy");
        return await TopologyCopy.OpenAsync(file, name, key, default);
    }
}
