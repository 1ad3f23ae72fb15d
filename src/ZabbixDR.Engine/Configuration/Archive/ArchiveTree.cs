using ZabbixDR.Engine.Configuration.Tar;

namespace ZabbixDR.Engine.Configuration.Archive;

/// <summary>
/// Checks the members of one node before anybody uses their names. Extracted into a folder, they can change nothing
/// outside it. What tar writes on a healthy node always passes.
/// </summary>
internal sealed class ArchiveTree
{
    private readonly Dictionary<string, ManifestEntryType> _seen = new(StringComparer.Ordinal);
    private readonly HashSet<string> _folders = new(StringComparer.Ordinal);
    private readonly string _folder;

    /// <summary>Begins with an empty tree.</summary>
    /// <param name="node">The node's name. Its members are in the archive under <c>NAME/</c>.</param>
    public ArchiveTree(string node) => _folder = node + "/";

    /// <summary>Checks the next member, and describes it without its SHA-256.</summary>
    /// <exception cref="InvalidDataException">The member is not permitted.</exception>
    public ManifestEntry Add(TarMember member)
    {
        var path = PathOf(member.Name);
        var type = member.Type ?? throw new InvalidDataException($"{path} is a device");
        for (var end = path.LastIndexOf('/'); end > 0; end = path.LastIndexOf('/', end - 1))
        {
            if (_seen.TryGetValue(path[..end], out var above) && above != ManifestEntryType.Directory)
            {
                throw new InvalidDataException($"{path} is below {path[..end]}, which is a {above} in the archive");
            }

            _folders.Add(path[..end]);
        }

        if (type != ManifestEntryType.Directory && _folders.Contains(path))
        {
            throw new InvalidDataException($"{path} is a {type}, and other members are below it");
        }

        var target = type switch
        {
            ManifestEntryType.SymbolicLink => member.LinkName,
            ManifestEntryType.HardLink => TargetOf(member.LinkName),
            _ => null,
        };
        return _seen.TryAdd(path, type)
            ? Describe(member, path, type) with { Target = target }
            : throw new InvalidDataException($"{path} is in the archive twice");
    }

    private static ManifestEntry Describe(TarMember member, string path, ManifestEntryType type) => new(
        path,
        type,
        member.Content.Length,
        Convert.ToString(member.Mode, 8).PadLeft(4, '0'),
        NameOr(member.UserName, member.Uid),
        NameOr(member.GroupName, member.Gid),
        member.Uid,
        member.Gid,
        member.ModifiedAt,
        null,
        null);

    private string TargetOf(string name)
    {
        var path = PathOf(name);
        return _seen.TryGetValue(path, out var type) && type is ManifestEntryType.File or ManifestEntryType.SymbolicLink
            ? path
            : throw new InvalidDataException($"a hard link points to {path}, which is not a file in the archive");
    }

    private string PathOf(string name)
    {
        var parts = name.TrimEnd('/').Split('/');
        var isInside = name.StartsWith(_folder, StringComparison.Ordinal) && parts.Length > 1;
        return isInside && !parts.Any(part => part is "" or "." or "..")
            ? "/" + string.Join('/', parts.Skip(1))
            : throw new InvalidDataException($"the name {name} points outside the folder {_folder}");
    }

    private static string NameOr(string name, int number) =>
        name.Length > 0 ? name : number.ToString(CultureInfo.InvariantCulture);
}
