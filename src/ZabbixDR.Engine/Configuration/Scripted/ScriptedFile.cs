using System.Formats.Tar;

namespace ZabbixDR.Engine.Configuration.Scripted;

/// <summary>A member of a script's archive, such as <c>20260314_030000/patroni/etc/patroni/patroni.yml</c>.</summary>
/// <param name="Part">The folders before the path: <c>20260314_030000/patroni</c>.</param>
/// <param name="Path">Its absolute path on its host.</param>
/// <param name="Entry">Its attributes.</param>
internal sealed record ScriptedFile(string Part, string Path, TarEntry Entry, byte[] Content)
{
    /// <summary>Reads the members that have a path on a host. A hard link becomes a file of its own.</summary>
    /// <exception cref="InvalidDataException">The stream is damaged, or a name leads out of the archive.</exception>
    /// <exception cref="EndOfStreamException">The stream is cut off.</exception>
    public static List<ScriptedFile> ReadAll(MemoryStream tar)
    {
        var files = new List<ScriptedFile>();
        using var reader = new TarReader(tar, leaveOpen: true);
        while (reader.GetNextEntry() is { } entry)
        {
            var names = entry.Name.Split('/').Where(name => name is not ("" or ".")).ToList();
            if (names.Contains(".."))
            {
                throw new InvalidDataException($"the name {entry.Name} points outside the archive");
            }

            using var content = new MemoryStream();
            entry.DataStream?.CopyTo(content);
            var root = names.FindIndex(name => name is "etc" or "usr" or "var" or "opt" or "srv" or "home" or "root");
            var file = entry.EntryType switch
            {
                TarEntryType.HardLink => files.Find(other => other.Entry.Name == entry.LinkName),
                TarEntryType.RegularFile or TarEntryType.Directory or TarEntryType.SymbolicLink =>
                    new ScriptedFile("", "", entry, content.ToArray()),
                _ => null,
            };
            if (root >= 0 && file is not null)
            {
                var (part, path) = (string.Join('/', names[..root]), string.Join('/', names[root..]));
                files.Add(file with { Part = part, Path = $"/{path}" });
            }
        }

        return files;
    }

    /// <summary>The member as Backup-DrConfiguration would store it for a node.</summary>
    public PaxTarEntry For(string node)
    {
        var member = new PaxTarEntry(Entry.EntryType, node + Path)
        {
            Mode = Entry.Mode,
            Uid = Entry.Uid,
            Gid = Entry.Gid,
            UserName = (Entry as PosixTarEntry)?.UserName ?? "",
            GroupName = (Entry as PosixTarEntry)?.GroupName ?? "",
            ModificationTime = Entry.ModificationTime,
        };
        if (Entry.EntryType == TarEntryType.SymbolicLink)
        {
            member.LinkName = Entry.LinkName;
        }
        else if (Entry.EntryType == TarEntryType.RegularFile)
        {
            member.DataStream = new MemoryStream(Content, writable: false);
        }

        return member;
    }
}
