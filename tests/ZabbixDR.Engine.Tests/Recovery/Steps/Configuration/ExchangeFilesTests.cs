using System.Diagnostics;
using System.Formats.Tar;
using ZabbixDR.Engine.Configuration;
using ZabbixDR.Engine.Configuration.Archive;
using ZabbixDR.Engine.Configuration.Compare;
using ZabbixDR.Engine.Configuration.Paths;
using ZabbixDR.Engine.Recovery.Steps.Configuration;
using ZabbixDR.Engine.Tests.Configuration;
using ZabbixDR.Engine.Tests.Nodes;
using ZabbixDR.Engine.Tests.PgBackRest;

namespace ZabbixDR.Engine.Tests.Recovery.Steps.Configuration;

/// <summary>The commands that exchange files, on real files of this machine.</summary>
[Trait("Category", "Slow")]
public sealed class ExchangeFilesTests
{
    private const string Run = "20260314-024512-abcd";

    // Every program that the script starts. One of them dies, and the script with it.
    private static readonly string[] s_programs = ["perl", "ln", "tar", "mkdir", "rmdir", "rm", "ls", "sync"];

    [RootFact]
    public async Task Files_come_back_with_their_attributes_and_are_rolled_back_again()
    {
        await using var here = new LocalConfiguration();
        var archive = await FillAsync(here);
        await DamageAsync(here);
        var damaged = await StateAsync(here);

        var folders = await PrepareAsync(here, archive);

        Assert.Equal(damaged, await StateAsync(here));
        await PutAsync(folders, "new", "old");
        Assert.Empty(await DifferencesAsync(here, archive));
        await PutAsync(folders.Reverse(), "old", "undone");
        Assert.Equal(damaged, await StateAsync(here));
    }

    [RootFact]
    public async Task Of_several_folders_only_the_one_that_root_cannot_write_changes_the_owner_of_its_files()
    {
        await using var here = new LocalConfiguration();
        await using var node = LocalNode.Here();
        await ShellAsync(here, "chmod 755 .; mkdir before foreign later; chown nobody foreign");
        string[] names = ["before", "foreign", "later"];
        var streams = names.Select(name => $"{here.Folder}/{name}")
            .ToDictionary(folder => new FolderToRestore(folder, folder, [$"{folder}/file"]), WithFileOfRoot);
        var messages = new Collected<OperationMessage>();

        Task SendAsync(bool mayChangeOwner) => PrepareFiles.SendAsync(
            node, streams, Run, (TimeSpan.FromMinutes(1), mayChangeOwner), messages, CancellationToken.None);
        var refusal = await Assert.ThrowsAsync<DrException>(() => SendAsync(mayChangeOwner: false));
        await SendAsync(mayChangeOwner: true);

        Assert.Equal("ConfigurationOwnerRefused", refusal.Id);
        Assert.Contains($"chown root {here.Folder}/foreign)", refusal.Message, StringComparison.Ordinal);
        Assert.Contains($"{here.Folder}/foreign on", Assert.Single(messages).Text, StringComparison.Ordinal);
        Assert.Equal("root\nnobody\nroot\n", await ShellAsync(here, "stat -c %U */.zabbixdr-*/new/file"));

        static Stream WithFileOfRoot(string folder)
        {
            var tar = new MemoryStream();
            using var writer = new TarWriter(tar, leaveOpen: true);
            writer.WriteEntry(new PaxTarEntry(TarEntryType.RegularFile, $"pg-a{folder}/file") { UserName = "root" });
            return tar;
        }
    }

    // Each point takes half a second. A run with the extended suite takes all of them.
    private static readonly int s_step = Repeats.Of(regular: 7, extended: 1);

    [RootFact]
    public async Task Interrupted_at_any_command_and_repeated_it_ends_as_if_nothing_had_happened()
    {
        var points = 0;
        for (var isEnded = false; !isEnded; points += s_step)
        {
            await using var here = new LocalConfiguration();
            var archive = await FillAsync(here);
            await DamageAsync(here);
            var damaged = await StateAsync(here);
            var folders = await PrepareAsync(here, archive);

            isEnded = !Kill(folders, "new", "old", points);
            await PutAsync(folders, "new", "old");
            Assert.Empty(await DifferencesAsync(here, archive));

            Kill([.. folders.Reverse()], "old", "undone", points);
            await PutAsync(folders.Reverse(), "old", "undone");
            Assert.Equal(damaged, await StateAsync(here));
        }

        Assert.InRange(points, 20, 200);
    }

    [RootFact]
    public async Task An_interrupted_restore_is_rolled_back_from_any_command()
    {
        for (var (point, isEnded) = (0, false); !isEnded; point += s_step)
        {
            await using var here = new LocalConfiguration();
            var archive = await FillAsync(here);
            await DamageAsync(here);
            var damaged = await StateAsync(here);
            var folders = await PrepareAsync(here, archive);

            isEnded = !Kill(folders, "new", "old", point);
            await PutAsync(folders.Reverse(), "old", "undone");

            Assert.Equal(damaged, await StateAsync(here));
        }
    }

    // Owners, modes, names and types as they occur, in folders of two accounts.
    private static async Task<string> FillAsync(LocalConfiguration here)
    {
        here.Write("config.yml", "ttl: 30\n");
        here.Write("with 'quote' and blank", "x");
        here.Write(".hidden", "x");
        here.Write("pki/server.key", "key");
        here.Write("pki/deep/er/file", "deep");
        here.Write("becomes-folder", "file");
        here.Write("becomes-file/x", "x");
        await ShellAsync(here, """
            ln config.yml hard; ln -s config.yml link; mkdir empty; chmod 0750 pki; chmod 4755 config.yml
            echo root >pki/root.key; chown -R nobody:nogroup pki; chown root:root pki/root.key; touch -d 2001-02-03 config.yml
            """);
        return await here.BackUpAsync();
    }

    private static Task<string> DamageAsync(LocalConfiguration here) => ShellAsync(here, """
        echo changed >config.yml; rm hard link .hidden; rm -r pki/deep pki/root.key; chmod 0700 pki; chmod 0600 pki/server.key
        rm becomes-folder; mkdir becomes-folder; echo x >becomes-folder/new; rm -r becomes-file; echo x >becomes-file
        rmdir empty; echo own >own; ln -s /nowhere link
        """);

    private static async Task<IReadOnlyList<FolderToRestore>> PrepareAsync(LocalConfiguration here, string archive)
    {
        await using var reader = await ArchiveReader.OpenAsync(here.Archives, archive, CancellationToken.None);
        var entries = EntryDifference.ByPath(reader.Manifest.Nodes[0].Entries);
        var source = ConfigurationSource.Of(here.Nodes.All[0], here.Topology, includeHostKeys: false);
        var live = await new LiveSource(source).ListAsync(CancellationToken.None);
        var paths = (await DifferencesAsync(here, archive)).Select(one => one.Path);
        var covered = new PathPatterns([here.Folder]);
        var folders = FolderToRestore.Sort(entries.Keys.Where(paths.Contains), entries, live, covered.Include);
        var directory = Path.GetDirectoryName(archive)!;
        await using var streams = await FolderStreams.ReadAsync(
            reader, directory, "pg-a", folders, CancellationToken.None);
        await using var node = LocalNode.Here();
        var parts = folders.Zip(streams.Streams, (folder, stream) => (folder, (Stream)stream)).ToDictionary();
        await PrepareFiles.SendAsync(node, parts, Run, (TimeSpan.FromMinutes(1), false), null, CancellationToken.None);
        return folders;
    }

    private static async Task PutAsync(IEnumerable<FolderToRestore> folders, string from, string kept)
    {
        await using var node = LocalNode.Here();
        foreach (var put in ExchangeFiles.Put(folders, Run, from, kept))
        {
            await node.RunAsync(put, CancellationToken.None);
        }
    }

    // Runs the script until the given command, and kills it there. False if it ended before.
    private static bool Kill(IEnumerable<FolderToRestore> folders, string from, string kept, int point)
    {
        using var programs = new StandInPrograms();
        var count = Path.Combine(programs.Folder, "count");
        File.WriteAllText(count, "");
        foreach (var program in s_programs)
        {
            // Half of the commands have their effect before the script dies.
            programs.Add(program, $"""
                PATH=/usr/sbin:/usr/bin:/sbin:/bin
                printf x >>{count}
                if [ "$(wc -c <{count})" = {point + 1} ]; then
                    [ {point % 2} = 0 ] || {program} "$@"
                    kill -KILL 0
                fi
                exec {program} "$@"
                """);
        }

        return ExchangeFiles.Put(folders, Run, from, kept)
            .Any(put => programs.Run(["setsid", "--wait", put.Program, .. put.Arguments]).Code != 0);
    }

    private static async Task<IReadOnlyList<DrConfigurationDifference>> DifferencesAsync(
        LocalConfiguration here, string archive)
    {
        var outcome = await here.Comparison.BeforeRestoreAsync(archive, [here.Nodes.All[0]], CancellationToken.None);
        return [.. outcome.Differences.Where(one => one.Change != DrConfigurationChange.Removed)];
    }

    private static Task<string> StateAsync(LocalConfiguration here) => ShellAsync(here, $"""
        find . -name '{WorkFolder.Pattern}' -prune -o -printf '%p %y %m %u:%g %l\0' | sort -z
        find . -name '{WorkFolder.Pattern}' -prune -o -type f -print0 | sort -z | xargs -0 sha256sum
        """);

    private static async Task<string> ShellAsync(LocalConfiguration here, string script)
    {
        var start = new ProcessStartInfo("sh", ["-ec", script])
        {
            WorkingDirectory = here.Folder,
            RedirectStandardOutput = true,
        };
        using var process = Process.Start(start)!;
        var output = await process.StandardOutput.ReadToEndAsync();
        await process.WaitForExitAsync();
        Assert.Equal(0, process.ExitCode);
        return output;
    }
}
