using ZabbixDR.Engine.Configuration.Paths;

namespace ZabbixDR.Engine.Configuration.References;

/// <summary>The paths that no line names, and that follow from those that were found.</summary>
internal static class ImpliedPaths
{
    /// <summary>What a program reads without being told.</summary>
    public static IEnumerable<PathMention> By(FoundPath found, DrTopology topology)
    {
        if (found.Mention.Use == PathUse.Data)
        {
            // Patroni writes the settings in effect there, also those of its dynamic configuration.
            (string Name, PathUse Use)[] parts =
            [
                ("postgresql*.conf", PathUse.Source), ("pg_hba.conf", PathUse.Source),
                ("pg_hosts.conf", PathUse.Source),
                ("patroni.dynamic.json", PathUse.Source), ("*/", PathUse.Output), ("pg_tblspc/*", PathUse.Output),
            ];
            return parts.Select(part => new PathMention($"{found.Real}/{part.Name}", part.Use, found.Real));
        }

        if (found.Mention.Use != PathUse.Key && UnixPath.Extension(found.Place) is ".crt" or ".pem" or ".cer")
        {
            var stem = found.Place[..found.Place.LastIndexOf('.')];
            return new[] { $"{stem}.key", $"{stem}-key.pem" }
                .Select(path => new PathMention(path, PathUse.Key, found.Place));
        }

        return
            from service in AuxiliaryService.Of(topology)
            where service.Link == found.Mention.File
            let unit = $"/etc/systemd/system/{UnixPath.Name(found.Real)}"
            from path in new[] { service.Settings, unit, $"{unit}.d" }.OfType<string>()
            select new PathMention(path, PathUse.Include, found.Real);
    }

    /// <summary>
    /// The operator's other scripts lie beside a callback, and further folders lie behind a link such as /pg. No
    /// setting names them, so a rebuild would lose them. These are the patterns that find them.
    /// </summary>
    public static IEnumerable<PathMention> Siblings(HostUsage usage)
    {
        var vital = usage.Paths.Where(one => one.IsVital).Select(one => one.Found)
            .Where(one => usage.IsArchived(one.Real) || usage.Data.Contains(one.Real)).ToList();
        var linked =
            from one in vital
            from link in one.Passed.Where(entry => entry.Target is not null && usage.IsPart(entry))
            let folder = usage.Inspector.Tree.Resolve(link.Path)
            where folder != one.Real && NodeReferences.Permits(link.Path)
            select (Folder: folder, one.Real);
        return vital.Where(one => one.Kind == FoundKind.Script)
            .Select(one => (Folder: AsOwner.FolderOf(one.Real), one.Real))
            .Concat(linked).Where(one => NodeReferences.Permits(one.Folder) && !usage.IsArchived(one.Folder))
            .Select(one => new PathMention($"{one.Folder}/*", PathUse.Sibling, one.Real));
    }
}
