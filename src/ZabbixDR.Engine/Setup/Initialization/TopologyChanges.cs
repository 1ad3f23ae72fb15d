using ZabbixDR.Engine.Yaml;

namespace ZabbixDR.Engine.Setup.Initialization;

/// <summary>Changes to a topology file that are not written yet, and the key files that they name.</summary>
internal sealed record TopologyChanges
{
    private string _original = "";

    private TopologyChanges(DrTopology topology, string text) => (Topology, Text) = (topology, text);

    /// <summary>The topology after the changes.</summary>
    public DrTopology Topology { get; private init; }

    public string Text { get; private init; }

    /// <summary>Each change, as the plan shows it.</summary>
    public IReadOnlyList<string> Lines { get; private init; } = [];

    /// <summary>The key files that do not exist yet.</summary>
    public IReadOnlyList<string> NewKeys { get; private init; } = [];

    /// <summary>Reads the file again, because the user may have edited it since connecting.</summary>
    public static TopologyChanges Of(string path)
    {
        var (topology, text) = (TopologyReader.Read(path).Require(), SmallFile.ReadText(path));
        return new(topology, text) { _original = text };
    }

    /// <summary>Whether the text has a key, which is written with dots.</summary>
    public bool Has(string key) => YamlEdit.Has(Text, key.Split('.'));

    /// <summary>Sets a key whose section exists.</summary>
    /// <param name="key">The key, with dots.</param>
    /// <param name="value">The value, as YAML on one line.</param>
    public TopologyChanges With(string key, string value)
    {
        var text = YamlEdit.Set(Text, key.Split('.'), value) ?? throw TopologyNotEditable(key, value);
        return this with
        {
            Topology = TopologyReader.Parse(Topology.Path, text).Require(),
            Text = text,
            Lines = [.. Lines, $"{key}: {value}"],
        };
    }

    /// <summary>Sets a key to a secret in the folder secrets. A file that is there already keeps its content.</summary>
    public TopologyChanges WithSecret(string key, string name)
    {
        var file = Path.Combine(Path.GetDirectoryName(Topology.Path)!, "secrets", name);
        return With(key, $"file:secrets/{name}") with { NewKeys = File.Exists(file) ? NewKeys : [.. NewKeys, file] };
    }

    /// <summary>Writes the keys first, so that the file never names one that is missing.</summary>
    public void Save()
    {
        if (Lines.Count == 0)
        {
            return;
        }

        var path = Topology.Path;
        try
        {
            if (SmallFile.ReadText(path) != _original)
            {
                throw TopologyEditedMeanwhile();
            }

            foreach (var file in NewKeys)
            {
                KeyFile.Create(file);
            }

            var real = File.ResolveLinkTarget(path, returnFinalTarget: true)?.FullName ?? path;
            UnixFileMode? mode = OperatingSystem.IsWindows() ? null : File.GetUnixFileMode(real);
            WholeFile.Write(real, Encoding.UTF8.GetBytes(Text), replace: true, mode);
        }
        catch (Exception error) when (FileErrors.Knows(error))
        {
            throw FileErrors.From("Writing the topology and its keys", path, error);
        }
    }

    /// <error>A key cannot be added to the topology file, for example because its section is a YAML alias.</error>
    private DrException TopologyNotEditable(string key, string value) => DrException.Refusal(
        DrErrorKind.Precondition,
        null,
        $"Editing the topology {Topology.Path}",
        $"the section of {key} is not a plain mapping",
        $"Set {key} to {value} yourself, and run the command again.");

    /// <error>The topology file was changed between the plan and its confirmation.</error>
    private DrException TopologyEditedMeanwhile() => DrException.Of(
        DrErrorKind.Precondition,
        null,
        $"Writing the topology {Topology.Path}",
        "the file has changed since the plan was made",
        "Run the command again.");
}
