using Authpb;
using Google.Protobuf;
using ZabbixDR.Engine.Etcd.Snapshots;

namespace ZabbixDR.Engine.Tests.Etcd.Snapshots;

public sealed class SnapshotUsersTests
{
    [Theory]
    [InlineData(true, "Readwrite /s/z/ /s/z0")]
    [InlineData(true, "Readwrite /s/ /s0")]
    [InlineData(true, "Readwrite / end")]
    [InlineData(true, "Read /s/ /s0", "Write /s/z/ /s/z0")]
    [InlineData(true, "Readwrite /s/z/m /s/z0", "Readwrite /s/z/ /s/z/m")]
    [InlineData(false, "Read /s/ /s0")]
    [InlineData(false, "Write /s/ /s0")]
    [InlineData(false, "Readwrite /s/z/ ")]
    [InlineData(false, "Readwrite /s/y/ /s/y0")]
    [InlineData(false, "Readwrite /s/z/n /s/z0", "Readwrite /s/z/ /s/z/m")]
    public void A_user_must_read_and_write_the_whole_folder(bool isEnough, params string[] grants)
    {
        var (users, name) = (new SnapshotUsers(), ByteString.CopyFromUtf8("patroni"));
        var permissions = grants.Select(grant => grant.Split(' ')).Select(words => new Permission
        {
            PermType = Enum.Parse<Permission.Types.Type>(words[0]),
            Key = ByteString.CopyFromUtf8(words[1]),
            RangeEnd = ByteString.CopyFromUtf8(words[2] == "end" ? "\0" : words[2]),
        });
        users.AddUser(new User { Name = name, Roles = { "patroni" } }.ToByteArray());
        users.AddRole(new Role { Name = name, KeyPermission = { permissions } }.ToByteArray());

        Assert.Equal(isEnough, users.FindObstacle(new("patroni", new("secret"), "/s/z")) is null);
    }

    [Fact]
    public void A_user_without_a_password_accepts_none()
    {
        var users = new SnapshotUsers();
        users.AddUser(new User { Name = ByteString.CopyFromUtf8("patroni") }.ToByteArray());

        Assert.False(users.HasPassword(new("patroni", new("secret"), "/s/z")));
    }
}
