using ZabbixDR.Engine.Recovery.Steps.Postgres;
using ZabbixDR.Engine.Tests.Nodes;

namespace ZabbixDR.Engine.Tests.Recovery.Steps.Postgres;

public sealed class ServerToRecoverTests : IDisposable
{
    private readonly DirectoryInfo _folder = Directory.CreateTempSubdirectory("zdr-");

    public void Dispose() => _folder.Delete(recursive: true);

    [RootFact]
    public async Task A_link_to_a_directory_that_is_not_the_databases_is_not_followed()
    {
        var (own, roots) = (_folder.CreateSubdirectory("own"), _folder.CreateSubdirectory("roots"));
        var link = Path.Combine(_folder.FullName, "link");
        Directory.CreateSymbolicLink(link, own.FullName);

        Assert.Equal($"{own.FullName}/data", await FollowAsync($"{link}/data", "root"));
        Assert.Equal(roots.FullName, await FollowAsync(roots.FullName, "nobody"));
        foreach (var data in new[] { link, $"{link}/there/is/none" })
        {
            var refused = await Assert.ThrowsAsync<DrException>(() => FollowAsync(data, "nobody"));
            Assert.Equal("DataDirectoryForeign", refused.Id);
            Assert.Contains($"points to {own.FullName}, ", refused.Message, StringComparison.Ordinal);
        }
    }

    private static Task<string> FollowAsync(string data, string user) =>
        ServerToRecover.FollowAsync(LocalNode.Here(), data, user, CancellationToken.None);
}
