using System.Formats.Tar;
using ZabbixDR.Engine.Nodes.Streams;
using ZabbixDR.Engine.Nodes.Units;
using ZabbixDR.Engine.PgBackRest.Restore;
using ZabbixDR.Engine.Recovery.Targets;

namespace ZabbixDR.Engine.Recovery.Copy;

/// <summary>
/// The transient unit and the directories of a copy of the database. The unit continues if the connection breaks.
/// systemd ends it with all its processes, and then always removes its files.
/// </summary>
/// <remarks>Each copy has the names of a drill, so that any later one removes what a power failure has left.</remarks>
internal sealed record CopyUnit(string Id, CopyPlace Place)
{
    private static readonly string s_prepare = CopyPlace.DeadCopies + NodeScript.Read("prepare-drill.sh");

    // The removal takes longer the more files were restored.
    private static readonly TimeSpan s_grace = TimeSpan.FromMinutes(10);

    public UnitName Name => new(Id, "drill");

    public ScratchPlace Scratch => new($"{Place.Directory}/zabbixdr-drill-{Id}");

    /// <summary>The command with which a user stops and removes the copy.</summary>
    public string EndCommand => $"sudo systemctl stop {Name.Service}";

    /// <summary>The command that restores the copy, quoted for a shell.</summary>
    public string Restore(
        DeploymentSession deployment, RecoveryPath path, RecoveryTarget target, int processes, bool keepsFiles)
    {
        var options = new RestoreOptions(path.Set, target, path.Timeline, Scratch.DataDirectory)
        {
            Scratch = Scratch,
            Processes = processes,
            KeepsFiles = keepsFiles,
        };
        return ShellQuoting.Quote(deployment.PgBackRest.RestoreOn(Place.Node).Restore(options));
    }

    /// <summary>The program that fetches the copy's WAL. The segment and the file to write must follow.</summary>
    public string[] Fetch(DeploymentSession deployment, int repository) => deployment.PgBackRest.RestoreOn(Place.Node)
        .PrefetchWords(repository, StandaloneServer.FolderOf(Id), Scratch.DataDirectory, Scratch.LockDirectory);

    public StandaloneServer Server(DeploymentSession deployment, IEnumerable<string> settings)
    {
        var postgres = Place.SettingsOf(deployment);
        return new StandaloneServer(Id, Place.BinDirectory, Scratch.DataDirectory, Place.DataDirectory, postgres)
        {
            ConfigDirectory = Place.ConfigDirectory,
            Options = StandaloneSettings.Arguments([.. settings, StandaloneSettings.KeepsNoWal(postgres)]),
        };
    }

    /// <summary>Makes the directories that the unit may write to. Each line of its output is a warning.</summary>
    public ChangingCommand Prepare(DeploymentSession deployment)
    {
        string[] arguments =
            [Scratch.Directory, deployment.Topology.Postgres!.User, .. Server(deployment, []).FolderCommand];
        return AsOwner.Script(s_prepare, arguments) with { Title = $"the creation of {Scratch.Directory}" };
    }

    /// <summary>Puts files into the unit's directory. Long texts would not fit into its command line.</summary>
    public async Task WriteAsync(
        DeploymentSession deployment,
        IChangingNode node,
        IEnumerable<(string Name, string Text)> files,
        CancellationToken cancellation)
    {
        using var archive = new MemoryStream();
        using (var writer = new TarWriter(archive, leaveOpen: true))
        {
            foreach (var (name, text) in files)
            {
                using var content = new MemoryStream(Encoding.UTF8.GetBytes(text));
                var entry = new UstarTarEntry(TarEntryType.RegularFile, name) { DataStream = content };
                await writer.WriteEntryAsync(entry, cancellation).ConfigureAwait(false);
            }
        }

        archive.Position = 0;
        var unpack = new ChangingCommand("tar", "-xmf", "-", "-C", Scratch.Directory)
        {
            User = deployment.Topology.Postgres!.User,
            Input = archive,
        };
        await node.RunAsync(unpack, cancellation).ConfigureAwait(false);
    }

    /// <summary>The unit in which root runs sh with some arguments.</summary>
    public UnitRequest Request(string[] arguments, TimeSpan timeLimit)
    {
        var removal = AsOwner.Arguments("remove \"$@\"", Scratch.Directory, StandaloneServer.FolderOf(Id));
        return new UnitRequest(Name, "sh", arguments)
        {
            TimeLimit = timeLimit,
            StopGrace = s_grace,
            IsKilled = true,

            // The WAL has the paths of tablespaces that are younger than the backup. PostgreSQL would replay into them,
            // and they may be in use on this node.
            WritesOnlyTo = [Scratch.Directory, StandaloneServer.FolderOf(Id), new UnitFolder(Name).Path],
            Leaves = Place.Leaves,
            Afterwards = ShellQuoting.Quote(["sh", .. removal]),
        };
    }

    /// <summary>Follows the output until the unit ends, or says that it keeps the copy.</summary>
    public async Task<UnitReading> FollowAsync(INode node, CopyOutput output, CancellationToken cancellation)
    {
        using var kept = CancellationTokenSource.CreateLinkedTokenSource(cancellation);
        var reading = new ObservingCommand("cat", new UnitFolder(Name).Output);
        using var lines = new LineStream(
            line =>
            {
                output.Take(line);
                if (output.IsKept)
                {
                    kept.Cancel();
                }
            },
            () => NodeErrors.OutputTooLarge(node.Name, reading, Node.OutputLimit));
        try
        {
            return await NodeUnits.FollowAsync(node, Name, 0, lines, kept.Token).ConfigureAwait(false);
        }
        catch (OperationCanceledException) when (output.IsKept && !cancellation.IsCancellationRequested)
        {
            return new UnitReading(Name, UnitState.Running);
        }
    }

    public async Task EndAsync(IChangingNode node)
    {
        await NodeUnits.CancelAsync(node, Name, CancellationToken.None).ConfigureAwait(false);
        await NodeUnits.ForgetAsync(node, Name, CancellationToken.None).ConfigureAwait(false);
    }
}
