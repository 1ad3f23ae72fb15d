namespace ZabbixDR.Engine.PgBackRest.Config;

/// <summary>What a host loses with a new configuration. The warnings name no value that could be a secret.</summary>
/// <param name="before">The text of all files before the change.</param>
/// <param name="after">The text of all files after it.</param>
internal sealed class ConfigurationLosses(ConfigurationText before, ConfigurationText after, string stanza)
{
    private static readonly string[] s_location = ["s3-bucket", "azure-container", "gcs-bucket", "sftp-host", "path"];

    /// <summary>The options that are removed, or that get the module's default: <c>[global] exclude</c>.</summary>
    /// <param name="entries">The options of the topology, which replace the host's on purpose.</param>
    public IReadOnlyList<string> Removed(IReadOnlyList<ConfigurationEntry> entries) =>
    [
        .. before.Options.Where(option => !IsKept(option) && !IsStated(option.Section, option.Name, entries))
            .Select(option => $"[{option.Section}] {option.Name}").Distinct(),
    ];

    /// <summary>The changes to a repository's retention that the changed lines do not make obvious.</summary>
    /// <param name="repository">The repository's number.</param>
    /// <param name="applied">The retention that ZabbixDR applies instead of the file's; null for none.</param>
    public IEnumerable<string> OfRetention(int repository, Retention? applied = null)
    {
        var old = Retention.Installed(before, stanza, repository, "expire");
        var @new = Retention.In(after, stanza, repository);
        var name = $"repository {repository}";
        if (old.IsGuard && @new.FullText is not null)
        {
            yield break;
        }

        if (applied is not null)
        {
            @new = @new with { Full = applied.Full, Days = applied.Days, Diff = applied.Diff };
            if (old.ShortensWindow && @new.Archive == Retention.Unlimited)
            {
                @new = @new with { Archive = null };
                yield return $"{name} keeps the WAL of all its full backups instead of only {old.ArchiveText}. "
                    + $"To keep less, set repo{repository}-retention-archive in pgbackrest.conf.";
            }

            if (old.Diff is { } diff && applied.Diff is null)
            {
                yield return $"{name} loses its retention of {diff} differential backups. To keep it, add diff: {diff} "
                    + "to the retention in the topology file.";
            }
        }

        if (old.FullText is not null && Retention.In(after, stanza, repository, "backup").FullText is null
            && @new.FullText is null)
        {
            yield return $"{name} loses its retention of {old.FullText}, so no full backup expires any more. "
                + "Set pgbackrest.retention in the topology file.";
        }

        if (@new.ShortensWindow && @new != old)
        {
            yield return $"{name} keeps the WAL of only {@new.ArchiveText} (repo{repository}-retention-archive). "
                + "Older backups do not allow point-in-time recovery.";
        }
    }

    /// <summary>The repositories that a configured stanza no longer uses.</summary>
    public IEnumerable<string> OfRepositories() =>
        from prefix in before.RepositoriesOf(stanza).Except(after.RepositoriesOf(stanza))
        where before.Stanzas.Contains(stanza)
        select SafeText.Of($"{prefix} is not in the topology, so it gets no more WAL and no more backups. "
            + "-Merge keeps it.");

    /// <summary>The changes that point a repository of a configured stanza to another place.</summary>
    public IEnumerable<string> OfLocation(int repository)
    {
        // A package's sample file has a path too, but no stanza, and so no backups that could be left behind.
        if (!before.Options.Any(option => option.Section == stanza))
        {
            yield break;
        }

        foreach (var name in s_location.Select(option => $"repo{repository}-{option}"))
        {
            if (before.InEffect(stanza, null, name) is { } old && after.InEffect(stanza, null, name) is { } @new
                && old.TrimEnd('/') != @new.TrimEnd('/'))
            {
                yield return SafeText.Of($"{name} changes from {old} to {@new}. The backups do not move with it, "
                    + "and archiving fails until the new location has the stanza. "
                    + "Check the value in the topology file.");
            }
        }
    }

    private bool IsKept((string Section, string Name, string Value) option)
    {
        var (scope, command) = ScopeOf(option.Section);
        return after.Options.Contains(option) || (scope == stanza
            && (after.InEffect(stanza, command, option.Name) == option.Value
                || before.SectionInEffect(stanza, command, option.Name) != option.Section));
    }

    private bool IsStated(string section, string name, IReadOnlyList<ConfigurationEntry> entries)
    {
        var (scope, command) = ScopeOf(section);
        return scope == stanza && entries.Any(entry =>
            entry.Name == name && !entry.IsDefault && (command is null || entry.Commands.Contains(command)));
    }

    private (string Stanza, string? Command) ScopeOf(string section)
    {
        var parts = section.Split(':', 2);
        return (parts[0] == ConfigurationText.Global ? stanza : parts[0], parts.ElementAtOrDefault(1));
    }
}
