using System.Diagnostics;
using ZabbixDR.Engine.Configuration;
using ZabbixDR.Engine.Configuration.Archive;
using ZabbixDR.Engine.Configuration.References;
using ZabbixDR.Engine.Deployment;
using ZabbixDR.Engine.Nodes;
using ZabbixDR.Engine.Nodes.Secrets;
using ZabbixDR.Engine.Recovery.Steps.Configuration;
using ZabbixDR.Engine.Recovery.Steps.Hosts;
using ZabbixDR.Engine.Tests.Configuration;
using ZabbixDR.Engine.Tests.Nodes;
using ZabbixDR.Engine.Topology;

namespace ZabbixDR.Engine.Tests.Recovery.Steps.Hosts;

/// <summary>Backs up a tree on this machine, and rebuilds it with the commands that a run sends.</summary>
internal sealed class LocalRebuild : IAsyncDisposable
{
    private const string Run = "20260314T024512Z-abcd";

    // A test must neither depend on the other files of this machine, nor restore them.
    private static readonly string[] s_ofThisMachine =
        ["/etc/[!s]*", "/etc/s[!s]*", "/opt", "/root", "/usr/local", "/usr/*/zabbix", "/var/lib", "/var/spool"];

    // References to /tmp are not followed.
    private readonly LocalConfiguration _here = new("/var/cache");

    private ArchivedNode _archived = null!;

    /// <param name="included">Paths for configuration.include, below <see cref="Root"/>.</param>
    public LocalRebuild(params string[] included)
        : this(hostFiles: false, included)
    {
    }

    public LocalRebuild(bool hostFiles, string[] included)
    {
        Root = Directory.CreateDirectory($"{Path.GetDirectoryName(_here.Folder)}/host").FullName;
        var settings = _here.Topology.Configuration!;
        Session = LocalConfiguration.Open(_here.Topology with
        {
            Nodes = [_here.Topology.Nodes[0]],
            Configuration = settings with
            {
                Include = [.. included.Select(one => $"{Root}/{one}")],
                Exclude = [.. settings.Exclude, .. hostFiles ? s_ofThisMachine : []],
                HostFiles = hostFiles,
            },
        });
    }

    /// <summary>The folder that stands for the host's disk.</summary>
    public string Root { get; }

    public DeploymentSession Session { get; }

    public ManifestNode Archived => _archived.Files;

    public ArchivedNode Source => _archived;

    private INode Node => Session.Nodes.All[0];

    /// <summary>Writes Patroni's file. An @ stands for the root.</summary>
    public void Configure(string text) => _here.Write("patroni.yml", text.Replace("@", Root));

    /// <param name="withOthers">Whether to set configuration.hostFiles, with <see cref="Root"/> as its folder.</param>
    /// <param name="change">Changes the settings for this backup.</param>
    public async Task BackUpAsync(
        bool withOthers = false, Func<ConfigurationSettings, ConfigurationSettings>? change = null)
    {
        var settings = Session.Topology.Configuration!;
        settings = settings with { HostFiles = settings.HostFiles || withOthers };
        var topology = Session.Topology with { Configuration = change?.Invoke(settings) ?? settings };
        var archives = new ConfigurationArchives(topology, Session.Nodes, new SecretReader(null))
        {
            HostFolders = [Root],
        };
        var outcome = await BackUpConfiguration.RunAsync(archives, archives.Directory(), false, 1, null, default);
        Assert.True(outcome.Failures.Count == 0, string.Concat(outcome.Failures.Select(failure => failure.Message)));
        var (archive, manifest) = await ArchiveToRestore.CheckAsync(Session, outcome.Backup!.Path, default);
        _archived = new ArchivedNode(archive, manifest.Nodes[0]);
    }

    /// <param name="excluded">Further paths for configuration.exclude, below <see cref="Root"/>.</param>
    public Task<ArchiveGaps> GapsAsync(params string[] excluded)
    {
        var settings = Session.Topology.Configuration!;
        var more = excluded.Select(path => $"{Root}/{path}");
        settings = settings with { Exclude = [.. settings.Exclude, .. s_ofThisMachine, .. more] };
        return ArchiveGaps.FindAsync(Node, Session.Topology with { Configuration = settings }, Archived, default);
    }

    /// <returns>The step that wrote the files, and what the rebuild names as not brought back.</returns>
    public async Task<(PrepareFiles? Step, string Left)> RebuildAsync(bool isInUse = false, string repository = "none")
    {
        var layout = await LayoutToRestore.ReadAsync(Node, Archived, [$"{Root}/{repository}"], default);
        var host = new NewHost(Node, new NodePaths(Session.Topology, PlatformLayout.Debian), [])
        {
            Layout = layout with { IsInUse = isInUse },
        };
        var left = string.Join(", ", await HostToRebuild.FindLeftAsync(Session, _archived, host, default));

        // This machine may have no systemd to ask for the services that use the files.
        await using var withoutServices = LocalConfiguration.Open(Session.Topology with { Patroni = null });
        var files = await HostToRebuild.FindFilesAsync(withoutServices, _archived, host, default);
        var step = files is null ? null : PrepareFiles.Plan(files, Run);
        await PutAsync(step?.Folders ?? []);
        return (step, left.Replace(Root, "@"));
    }

    /// <summary>Each entry with its type, mode, owner and target, and the hash of each file.</summary>
    public Task<string> FindAsync() => ShellAsync("""
        find . -name '.zabbixdr*' -prune -o -printf '%p %y %m %u:%g %l\n' -type f -exec md5sum {} + | sort
        """);

    public async Task<string> ShellAsync(string script)
    {
        var start = new ProcessStartInfo("sh", ["-ec", $"exec 2>&1; umask 022; {script.Replace("@", Root)}"])
        {
            WorkingDirectory = Root,
            RedirectStandardOutput = true,
        };
        using var process = Process.Start(start)!;
        var output = await process.StandardOutput.ReadToEndAsync();
        await process.WaitForExitAsync();
        Assert.True(process.ExitCode == 0, output);
        return output.Replace(Root, "@");
    }

    public async ValueTask DisposeAsync()
    {
        await Session.DisposeAsync();
        await _here.DisposeAsync();
    }

    private async Task PutAsync(IReadOnlyList<FolderToRestore> folders)
    {
        await using var reader = (await _archived.Archive.OpenAsync(Session, default))!;
        await using var streams =
            await FolderStreams.ReadAsync(reader, Session.Configuration.Directory(), Node.Name, folders, default);
        await using var node = LocalNode.Here();
        var parts = folders.Zip(streams.Streams, (folder, stream) => (folder, (Stream)stream)).ToDictionary();
        await PrepareFiles.SendAsync(node, parts, Run, (TimeSpan.FromMinutes(10), true), null, default);
        foreach (var put in ExchangeFiles.Put(folders, Run, "new", "old"))
        {
            await node.RunAsync(put, default);
        }
    }
}
