namespace ZabbixDR.Engine.Setup;

/// <summary>Gives a new topology its keys, so that the archives and a new repository are encrypted.</summary>
public static class DraftKeys
{
    /// <summary>The draft with those keys. Changes no file.</summary>
    /// <param name="folder">The folder of the keys; null for secrets beside the topology file.</param>
    public static TopologyDraft AddTo(TopologyDraft draft, string? folder)
    {
        var (topology, notes) = (draft.Topology, draft.Notes.ToDictionary());
        folder ??= Path.Combine(Path.GetDirectoryName(topology.Path)!, "secrets");
        var (key, passphrase) = (In(DraftDefaults.KeyName), In(DraftDefaults.CipherPassVariable));
        var archives = topology.Configuration!;

        // With a new key, the archives of an earlier topology file would no longer be restored.
        if (!File.Exists(key.Name) && HasFiles(archives.Directory))
        {
            notes["configuration"] = "This directory already has archives. Set key to the one that encrypted them.";
            return draft with { Notes = notes };
        }

        List<string> keys = [key.Name];
        notes["configuration.key"] = "Keep a copy of this key elsewhere. Without it, no archive can be opened.";
        topology = topology with { Configuration = archives with { Key = key, HostFiles = true } };
        if (draft.IsRepositoryNew && topology.PgBackRest is { } backups
            && backups.Repositories.All(one => one.CipherPass is null))
        {
            keys.Add(passphrase.Name);
            notes["pgbackrest.cipherPass"] = "A random passphrase. If the repository already has backups, write theirs "
                + "into this file, or remove this key if they have none.";
            topology = topology with { PgBackRest = backups with { CipherPass = passphrase } };
        }

        return draft with { Topology = topology, Notes = notes, Keys = keys };

        SecretReference In(string name) => new(SecretSource.File, Path.Combine(folder, name));
    }

    private static bool HasFiles(string directory) =>
        Directory.Exists(directory) && Directory.EnumerateFiles(directory, "*", new EnumerationOptions()).Any();
}
