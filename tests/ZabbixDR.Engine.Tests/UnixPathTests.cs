namespace ZabbixDR.Engine.Tests;

public sealed class UnixPathTests
{
    [Theory]
    [InlineData("/etc/patroni/patroni.yml")]
    [InlineData(@"/etc/systemd/system/mnt-pg\x2ddata.mount")]
    [InlineData("/etc/cron.d/backup")]
    [InlineData("/root/.pgpass")]
    [InlineData("postgresql@17-main.service")]
    public void A_path_is_split_and_joined_as_on_Linux(string path)
    {
        Assert.Equal(Path.GetFileName(path), UnixPath.Name(path));
        Assert.Equal(Path.GetFileNameWithoutExtension(path), UnixPath.Stem(path));
        Assert.Equal(Path.GetExtension(path), UnixPath.Extension(path));
        Assert.Equal(Path.ChangeExtension(path, ".timer"), UnixPath.WithExtension(path, ".timer"));
        Assert.Equal(Path.Combine("", "/", "opt/", "", path), UnixPath.Combine("", "/", "opt/", "", path));
    }

    [Theory]
    [InlineData(@"C:\Program Files\certs\ca.pem", "/C/Program Files/certs/ca.pem")]
    [InlineData(@"\\server\share\ca.pem", "/UNC/server/share/ca.pem")]
    public void A_Windows_path_has_a_name_in_an_archive(string path, string name) =>
        Assert.Equal((name, path), (UnixPath.FromWindows(path), UnixPath.ToWindows(name)));
}
