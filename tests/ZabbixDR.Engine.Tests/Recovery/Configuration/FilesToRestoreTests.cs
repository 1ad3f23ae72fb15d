using System.Security.Cryptography;
using ZabbixDR.Engine.Configuration;
using ZabbixDR.Engine.Configuration.Store;
using ZabbixDR.Engine.Recovery.Configuration;
using ZabbixDR.Engine.Tests.Configuration;
using ZabbixDR.Engine.Tests.Recovery.Simulation;
using ZabbixDR.Engine.Tests.Recovery.Steps.Hosts;

namespace ZabbixDR.Engine.Tests.Recovery.Configuration;

public sealed class FilesToRestoreTests
{
    [RootFact]
    public async Task A_damaged_archive_is_reported_even_if_nothing_differs()
    {
        await using var here = new LocalConfiguration();
        await using var session = here.OpenWithoutKey();
        here.Write("random", Convert.ToBase64String(RandomNumberGenerator.GetBytes(100_000)));
        var directory = session.Configuration.Directory();
        var (older, _) = await BackUpConfiguration.RunAsync(session.Configuration, directory, false, 2, null, default);
        var (backup, _) = await BackUpConfiguration.RunAsync(session.Configuration, directory, false, 2, null, default);
        var archive = new ArchiveOfNodes(backup!.Path, session.Nodes.All);
        var everything = new FilesToRestore([], []);
        Assert.Empty((await everything.FindAsync(session, [archive], CancellationToken.None)).Differences);

        var content = await File.ReadAllBytesAsync(backup.Path);
        content[content.Length / 2] ^= 1;
        await File.WriteAllBytesAsync(backup.Path, content);

        var damaged = await Assert.ThrowsAsync<DrException>(
            () => everything.FindAsync(session, [archive], CancellationToken.None));
        Assert.Equal("ConfigurationArchiveDamaged", damaged.Id);
        Assert.EndsWith($"-ArchivePath {older!.Path}", damaged.Remedy, StringComparison.Ordinal);

        await File.WriteAllTextAsync(backup.Path, "x");
        damaged = await Assert.ThrowsAsync<DrException>(
            () => session.Configuration.FindNewestAsync(session.Nodes.All, CancellationToken.None));
        Assert.EndsWith($"-ArchivePath {older.Path}", damaged.Remedy, StringComparison.Ordinal);
    }

    [RootFact]
    public async Task A_file_can_be_named_through_an_archived_link()
    {
        await using var host = new LocalRebuild("link/a.conf");
        await host.ShellAsync("mkdir real; ln -s real link; echo old >real/a.conf");
        await host.BackUpAsync();
        await host.ShellAsync("echo new >real/a.conf");
        var name = $"{host.Root}/link/a.conf";
        var archives = await host.Session.Configuration.FindNewestAsync(host.Session.Nodes.All, default);

        var found = await new FilesToRestore([], [new(name, name.Equals)]).FindAsync(host.Session, archives, default);

        Assert.Empty(found.Failures);
        Assert.Equal($"{host.Root}/real/a.conf", Assert.Single(found.Differences).Path);
    }

    [Theory]
    [InlineData("pg-a:/new pg-b:/old pg-a:/new", "/new pg-a, /old pg-b")]
    [InlineData("pg-a:/new pg-b:/new", "/new pg-a pg-b")]
    [InlineData("pg-a:/new pg-a:/old", null)]
    [InlineData("pg-a:", null)]
    public void Each_node_is_restored_from_one_archive(string differences, string? archives)
    {
        var session = new SimulatedDeployment(0).Session;
        var chosen = differences.Split(' ').Select(one => one.Split(':')).Select(one => new DrConfigurationDifference
        {
            Node = one[0],
            Path = "/etc/x",
            Change = DrConfigurationChange.Changed,
            What = [],
            ArchivePath = one[1].Length == 0 ? null : one[1],
        }).ToList();
        var nodes = session.Nodes.All.Where(node => chosen.Exists(one => one.Node == node.Name)).ToList();
        var files = new FilesToRestore(chosen, []);

        if (archives is null)
        {
            Assert.Equal("ConfigurationArchiveUnclear", Assert.Throws<DrException>(() => files.ArchivesOf(nodes)).Id);
            return;
        }

        var found = files.ArchivesOf(nodes)
            .Select(archive => $"{archive.Path} {string.Join(' ', archive.Nodes.Select(node => node.Name))}");
        Assert.Equal(archives, string.Join(", ", found));
    }
}
