using ZabbixDR.Engine.Etcd;
using ZabbixDR.Engine.Recovery.Everything;

namespace ZabbixDR.Engine.Tests.Recovery.Everything;

public sealed class EtcdRoleToCreateTests
{
    [Theory]
    [InlineData("role patroni-role: readwrite [/service/, /service0)")]
    [InlineData("role patroni-role: read /one, readwrite [/service/, ), write [/a, /b)")]
    public void A_role_gets_the_name_and_the_permissions_that_it_had(string line)
    {
        var role = Assert.Single(EtcdRoleToCreate.Of("patroni", [line, "user patroni: patroni-role"])!);

        Assert.Equal(line, EtcdGrants.OfRole(role.Name, role.Permissions()));
        Assert.Null(EtcdRoleToCreate.Of("patroni", [line, "user patroni: nothing"]));
    }
}
