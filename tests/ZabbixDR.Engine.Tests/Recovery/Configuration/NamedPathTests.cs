using ZabbixDR.Engine.Configuration.Store;
using ZabbixDR.Engine.Recovery.Configuration;
using ZabbixDR.Engine.Tests.Configuration;

namespace ZabbixDR.Engine.Tests.Recovery.Configuration;

public sealed class NamedPathTests
{
    [RootFact]
    public async Task A_path_in_place_is_no_failure_and_a_wrong_one_is_reported_with_what_to_do()
    {
        await using var here = new LocalConfiguration();
        var deleted = here.Write("server.conf", "x");
        here.Write("agent.conf", "x");
        var own = here.Write("only-pg-a", "x");
        var older = await here.BackUpAsync();
        File.Delete(deleted);
        var newest = await here.BackUpAsync();

        Assert.Null(await ExplainAsync($"{here.Folder}/agent.conf"));
        Assert.Null(await ExplainAsync(own));
        var (a, b) = (here.Nodes.Get("pg-a"), here.Nodes.Get("pg-b"));
        var lost = await new NamedPath(deleted, path => path == deleted).ExplainAsync(
            here.Archives, [new ArchiveOfNodes(older, [a]), new ArchiveOfNodes(newest, [b])], CancellationToken.None);
        Assert.Equal(("ConfigurationPathNotArchived", "pg-b"), (lost?.Id, lost?.Node));
        Assert.Contains($"-Node pg-b -ArchivePath {older}", lost!.Remedy, StringComparison.Ordinal);
        await ExpectAsync(deleted, "ConfigurationPathNotArchived", $"-ArchivePath {older}");
        await ExpectAsync(
            $"{here.Folder}/agnet.conf", "ConfigurationPathNotArchived", $"Did you mean {here.Folder}/agent.conf?");
        await ExpectAsync(here.Folder + "s", "ConfigurationPathNotCovered", $"Did you mean {here.Folder}?");
        await ExpectAsync("/etc/shadow", "ConfigurationPathNotCovered", "Get-DrConfigurationPath");

        Task<DrException?> ExplainAsync(string name) => new NamedPath(name, path => path == name).ExplainAsync(
            here.Archives, [new ArchiveOfNodes(newest, here.Nodes.All)], CancellationToken.None);

        async Task ExpectAsync(string name, string id, string remedy)
        {
            var failure = await ExplainAsync(name);
            Assert.Equal(id, failure?.Id);
            Assert.Contains(remedy, failure!.Remedy, StringComparison.Ordinal);
        }
    }
}
