using ZabbixDR.Engine.Setup;
using ZabbixDR.Engine.Tests.Recovery.Simulation;

namespace ZabbixDR.Engine.Tests.Setup;

public sealed class GivenKeysTests : IDisposable
{
    private readonly string _root = Directory.CreateTempSubdirectory("zabbixdr-keys-").FullName;

    public void Dispose() => Directory.Delete(_root, recursive: true);

    [Fact]
    public void Both_keys_are_put_where_the_topology_names_them_and_are_never_replaced()
    {
        var written = Put("dr/secrets", "zabbixdr");

        Assert.Equal(["the key", "the SSH key"], written.Select(File.ReadAllText));
        Assert.All(
            written, file => Assert.Equal(UnixFileMode.UserRead | UnixFileMode.UserWrite, File.GetUnixFileMode(file)));
        Assert.Empty(Put("dr/secrets", "zabbixdr"));
    }

    [Fact]
    public void Nothing_is_written_outside_the_restored_folder() => Assert.Empty(Put("dr-other", "zabbixdr"));

    [Fact]
    public void The_SSH_key_of_another_user_is_not_copied() =>
        Assert.Equal([$"{_root}/dr/key"], Put("dr", "root"));

    [Theory]
    [InlineData("", true, true)]
    [InlineData("/new", true, false)]
    [InlineData("", false, false)]
    public void Only_an_existing_folder_on_Windows_gets_a_warning(string folder, bool isWindows, bool warns) =>
        Assert.Equal(warns, RestoreManagementHost.WarningFor(_root + folder, isWindows) is not null);

    private List<string> Put(string folder, string user)
    {
        File.WriteAllText($"{_root}/given", "the SSH key");
        var access = new AccessSettings { User = user, IdentityFile = $"{_root}/given" };
        var options = new Dictionary<string, Engine.Nodes.Secrets.Secret>();
        return new GivenKeys(new($"{_root}/dr", "10.1.0.11", access, options, new("the key"))).Put(
            SimulatedTopology.Of with
            {
                Access = new() { User = "zabbixdr", IdentityFile = $"{_root}/{folder}/id" },
                Configuration = new(_root, null) { Key = new(SecretSource.File, $"{_root}/{folder}/key") },
            });
    }
}
