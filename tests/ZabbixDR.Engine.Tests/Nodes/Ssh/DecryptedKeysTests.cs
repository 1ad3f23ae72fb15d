using ZabbixDR.Engine.Nodes.Ssh;

namespace ZabbixDR.Engine.Tests.Nodes.Ssh;

public sealed class DecryptedKeysTests : IDisposable
{
    private readonly string _folder = Directory.CreateTempSubdirectory("zabbixdr-key-").FullName;

    public void Dispose() => Directory.Delete(_folder, recursive: true);

    [ProgramFact("ssh-keygen", "openssh-client")]
    public async Task A_key_is_decrypted_once_also_after_a_wrong_passphrase()
    {
        await RealProgram.RunAsync("ssh-keygen", "-t", "ed25519", "-a", "1", "-N", "right", "-f", $"{_folder}/key");
        var (content, keys) = (await File.ReadAllBytesAsync($"{_folder}/key"), new DecryptedKeys());

        Assert.Null(keys.Open(content, () => new("wrong")));
        var first = keys.Open(content, () => new("right"));

        Assert.NotNull(first);
        Assert.Same(first, keys.Open(content, () => throw new InvalidOperationException("It was read again.")));
    }
}
