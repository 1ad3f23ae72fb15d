using System.Formats.Tar;
using ZabbixDR.Engine.Nodes;

namespace ZabbixDR.Engine.Tests.Recovery.Simulation;

/// <summary>The exchange of configuration files, command by command.</summary>
/// <remarks>The scripts themselves run in ExchangeFilesTests, and are killed there at each command.</remarks>
internal sealed class SimulatedExchange(SimulatedNode node)
{
    private SimulatedFiles Files => node.Files;

    public CommandResult Receive(string[] folders, Stream input)
    {
        foreach (var given in folders.Chunk(5))
        {
            var (work, content) = (given[2], new byte[int.Parse(given[3])]);
            input.ReadExactly(content);
            Do(() => Files.Remove($"{work}/new"));
            Do(() => Files.MakeDirectory($"{work}/new"));
            Unpack($"{work}/new", int.Parse(given[4]), new MemoryStream(content));
        }

        return SimulatedLooks.Ok();
    }

    /// <summary>tar, without so many leading folders of each name.</summary>
    public CommandResult Unpack(string folder, int above, Stream input)
    {
        using var reader = new TarReader(input, leaveOpen: true);
        while (reader.GetNextEntry(copyData: true) is { } entry)
        {
            var path = $"{folder}/{string.Join('/', entry.Name.TrimEnd('/').Split('/').Skip(above))}";
            var content = new MemoryStream();
            entry.DataStream?.CopyTo(content);
            Do(() =>
            {
                if (entry.EntryType == TarEntryType.Directory)
                {
                    Files.MakeDirectory(path);
                }
                else
                {
                    Files.Write(path, content.ToArray());
                }
            });
        }

        return SimulatedLooks.Ok();
    }

    public CommandResult Put(string from, string kept, string[] folders)
    {
        folders.Chunk(3).ToList().ForEach(given => Put(given[2], given[1], from, kept));
        return SimulatedLooks.Ok();
    }

    private void Put(string work, string folder, string from, string kept)
    {
        var (source, target) = ($"{work}/{from}", $"{work}/{kept}");
        foreach (var path in Files.In(source))
        {
            var name = path[(source.Length + 1)..];
            if (!Files.Has($"{target}/{name}") && !Files.Has($"{target}-none/{name}"))
            {
                Do(() => Keep($"{folder}/{name}", target, name));
            }

            Do(() => Files.Move(path, $"{folder}/{name}"));
        }

        foreach (var path in Files.In($"{source}-none"))
        {
            var name = path[(source.Length + "-none/".Length)..];
            Do(() => Files.Move($"{folder}/{name}", $"{target}/{name}"));
            Do(() => Files.Remove(path));
        }
    }

    private void Keep(string path, string target, string name)
    {
        if (Files.Find(path) is { } file)
        {
            Files.Write($"{target}/{name}", file.Content!, file.Owner);
        }
        else
        {
            Files.Write($"{target}-none/{name}", "");
        }
    }

    private void Do(Action what)
    {
        node.Deployment.Life.Point();
        what();
    }
}
