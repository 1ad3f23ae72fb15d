using ZabbixDR.Engine.PgBackRest.Repository;
using ZabbixDR.Engine.PgBackRest.Wal;

namespace ZabbixDR.Engine.Backups.Faults;

/// <summary>Finds the backup sets whose manifest or its copy is missing, damaged or not in backup.info.</summary>
internal sealed class ManifestFaults(string stanza, RepositoryContent content, FaultReport report)
{
    public const string Id = "repository.manifest";

    private const string Manifest = "backup.manifest";
    private const string Copy = ".copy";

    public IEnumerable<PgBackRestRepositoryCheck> Find()
    {
        foreach (var label in content.Backups.Select(backup => backup.Label))
        {
            var (main, copy) = (Of(label, ""), Of(label, Copy));
            if (main is null || copy is null || main.Size != copy.Size)
            {
                yield return WrongManifest(label, main, copy);
            }
        }

        // The folders in the repository that have a manifest, but are not in backup.info.
        var strays = content.Manifests.Keys
            .Where(path => path.EndsWith('/' + Manifest, StringComparison.Ordinal))
            .Select(path => path[..^(Manifest.Length + 1)])
            .Where(label => !label.Contains('/', StringComparison.Ordinal))
            .Where(label => content.Backups.All(backup => backup.Label != label));
        foreach (var stray in strays)
        {
            var finding = $"{stray} is in the repository, but not in backup.info";
            yield return report.Check(Id, CheckStatus.Warn, finding) with
            {
                File = $"backup/{stanza}/{stray}",
                State = PgBackRestFileState.Stray,
                Consequence = "It cannot be restored by its label, and it takes up space.",
                Remediation = "It may be expiring right now. If it remains, run pgbackrest expire.",
            };
        }
    }

    private PgBackRestRepositoryCheck WrongManifest(string label, RepositoryFile? main, RepositoryFile? copy)
    {
        var state = main is null || copy is null ? PgBackRestFileState.Lost : PgBackRestFileState.Damaged;
        if ((main ?? copy) is null or { Size: 0 })
        {
            return WithoutManifest(label, state, "neither the manifest nor its copy exists");
        }

        var file = main is null || main.Size < copy?.Size ? Manifest : Manifest + Copy;
        var finding = state == PgBackRestFileState.Lost
            ? $"{file} does not exist"
            : $"{Manifest} has {main!.Size} bytes, and its copy has {copy!.Size}";
        var check = OneManifest(label, file, state, finding);

        // pgBackRest restores from the copy, but drops such a set from backup.info (infoBackupLoadFileReconstruct).
        return main is not null ? check : check with
        {
            Status = CheckStatus.Fail,
            Consequence = $"The next backup or expiry deletes {label}, and the sets that depend on it.",
            Remediation = $"Before that, copy {Manifest}{Copy} to {Manifest} as its owner, on the repository's host.",
        };
    }

    public PgBackRestRepositoryCheck DamagedManifest(string label, bool copyServes) => copyServes
        ? OneManifest(label, Manifest, PgBackRestFileState.Damaged, $"{Manifest} cannot be read, but its copy can")
        : WithoutManifest(label, PgBackRestFileState.Damaged, "neither the manifest nor its copy can be read");

    private PgBackRestRepositoryCheck OneManifest(
        string label, string file, PgBackRestFileState state, string finding) =>
        report.Check(Id, CheckStatus.Warn, finding) with
        {
            File = $"backup/{stanza}/{label}/{file}",
            Files = 1,
            State = state,
            Consequence = $"{label} can still be restored from the other file. If that one is lost too, so is the set.",
            Remediation = "Copy the other file over it, on the repository's host, or take a new full backup.",
        };

    private PgBackRestRepositoryCheck WithoutManifest(string label, PgBackRestFileState state, string finding)
    {
        var damage = new HypotheticalDamage { Sets = report.WithDependants(label) };
        return report.Lost(Id, $"backup/{stanza}/{label}/{Manifest}", state, finding, damage);
    }

    private RepositoryFile? Of(string label, string ending) =>
        content.Manifests.GetValueOrDefault($"{label}/{Manifest}{ending}");
}
