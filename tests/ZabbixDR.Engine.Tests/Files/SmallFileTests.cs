using ZabbixDR.Engine.Files;
using ZabbixDR.Engine.Nodes.Secrets;
using ZabbixDR.Engine.Nodes.Ssh;

namespace ZabbixDR.Engine.Tests.Files;

public sealed class SmallFileTests : IDisposable
{
    // Only its owner can read it.
    private readonly string _file = Path.GetTempFileName();

    [Theory]
    [InlineData("secret", "1 MiB")]
    [InlineData("SSH key", "1 MiB")]
    [InlineData("TLS key", "1 MiB")]
    [InlineData("authority", "1 MiB")]
    [InlineData("known_hosts", "16 MiB")]
    public void An_oversized_file_is_refused_unread_with_its_limit(string kind, string limit)
    {
        using (var sparse = File.OpenWrite(_file))
        {
            sparse.SetLength(400L << 20);
        }

        var before = GC.GetAllocatedBytesForCurrentThread();
        var error = Record.Exception(() => kind switch
        {
            "secret" => new SecretReader(null).Read(new SecretReference(SecretSource.File, _file), "it", default),
            "SSH key" => SshKeyFile.PublicHalf(_file) ?? (object)SshKeyFile.Load(_file, null!, default),
            "TLS key" => PemFiles.Certificate(_file, _file),
            "authority" => PemFiles.Trust(_file),
            _ => KnownHosts.Load(_file),
        });

        Assert.Contains($"{_file} is larger than {limit}", error?.Message, StringComparison.Ordinal);
        Assert.InRange(GC.GetAllocatedBytesForCurrentThread() - before, 0, SmallFile.Limit);
    }

    [Fact]
    public void A_device_without_an_end_is_refused() =>
        Assert.Throws<IOException>(() => SmallFile.ReadText("/dev/zero"));

    [Fact]
    public void A_file_of_the_limit_is_read()
    {
        File.WriteAllText(_file, new string('x', SmallFile.Limit));

        Assert.Equal(SmallFile.Limit, SmallFile.ReadText(_file).Length);
    }

    [Fact]
    public void A_secret_is_read_as_Windows_saves_it()
    {
        File.WriteAllText(_file, "größe\r\n", System.Text.Encoding.Unicode);

        var secret = new SecretReader(null).Read(new SecretReference(SecretSource.File, _file), "it", default);

        Assert.Equal("größe", secret.Reveal());
    }

    public void Dispose() => File.Delete(_file);
}
