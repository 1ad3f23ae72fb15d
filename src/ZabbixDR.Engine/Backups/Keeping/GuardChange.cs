using ZabbixDR.Engine.PgBackRest.Config;

namespace ZabbixDR.Engine.Backups.Keeping;

/// <summary>What it means for the retention of a node's repositories that it gets another pgbackrest.conf.</summary>
/// <param name="repositories">The repositories that the node reaches.</param>
/// <param name="before">The text of all files before the change.</param>
/// <param name="after">The text of all files after it.</param>
internal sealed class GuardChange(
    IReadOnlyList<RepositorySettings> repositories, string stanza, ConfigurationText before, ConfigurationText after)
{
    /// <summary>A sentence for each repository whose retention passes between pgBackRest and ZabbixDR.</summary>
    public IEnumerable<string> Handovers =>
        from one in repositories
        where Retention.In(before, stanza, one.Number).IsGuard
            ? RetentionGuard.RemovingIn(after, stanza, one.Number) is not null
            : one.KeepsBackups
        select one.KeepsBackups
            ? $"pgBackRest's own backup and expire no longer remove backups from repository {one.Number}. "
                + "ZabbixDR's jobs and commands apply the retention instead, so run Install-DrSchedule next."
            : $"pgBackRest applies the retention of repository {one.Number} again, even to weekly, monthly and yearly "
                + "backups. Installed jobs still have the old retention, so run Install-DrSchedule or "
                + "Uninstall-DrSchedule next.";

    public IEnumerable<(RepositorySettings Repository, RetentionInFile File)> Retentions =>
        repositories.SelectMany(Of, (repository, file) => (repository, file));

    /// <summary>The files of a node, which stay as they are. One that cannot be read says nothing.</summary>
    public static async Task<GuardChange> OfPresentAsync(
        DeploymentSession deployment, INode node, CancellationToken cancellation)
    {
        var (own, _) = await DrException.TryAsync(deployment.SettingsOf(node, cancellation).PgBackRestAsync)
            .ConfigureAwait(false);
        var text = own?.Text ?? ConfigurationText.Parse("");
        return new(
            RepositoryHost.ReachedBy(deployment.Topology, node.Definition), deployment.PgBackRest.Stanza, text, text);
    }

    /// <summary>The retention of a repository for each command that expires.</summary>
    public IEnumerable<RetentionInFile> Of(RepositorySettings repository) =>
        from command in Retention.Commands
        select new RetentionInFile(
            HasUsed(repository.Number) ? Retention.Before((before, after), stanza, repository.Number, command) : null,
            Retention.Installed(after, stanza, repository.Number, command));

    /// <summary>Whether the new file points a repository to another place.</summary>
    public bool Moves(int repository) => new ConfigurationLosses(before, after, stanza).OfLocation(repository).Any();

    /// <summary>The new main file with a repository's present retention, or else with an unlimited one.</summary>
    public ConfigurationText WithoutRetentionOf(
        RepositorySettings repository, PgBackRestSources present, ConfigurationText main)
    {
        bool IsLimit(string name) => name == "expire-auto"
            || name.StartsWith($"repo{repository.Number}-retention-", StringComparison.Ordinal);
        if (!HasUsed(repository.Number))
        {
            var unlimited = ConfigurationContent.OfRepository(repository with { RetentionKeep = true }, (_, _) => "");
            return ConfigurationMerge.Of(
                $"{main}", present.Elsewhere, stanza, [.. unlimited.Where(entry => IsLimit(entry.Name))]);
        }

        var (old, text) = (ConfigurationText.Parse(present.Main ?? ""), ConfigurationText.Parse($"{main}"));
        foreach (var (section, name, _) in main.Options.Where(one => old.Find(one.Section, one.Name) is null))
        {
            if (IsLimit(name))
            {
                text.Remove(section, name);
            }
        }

        foreach (var (section, name, value) in old.Options.Where(option => IsLimit(option.Name)))
        {
            text.Set(section, name, value);
        }

        return text;
    }

    // Whether the old file's retention was that of the sets which the new file reaches.
    private bool HasUsed(int repository) => before.HasRepository(stanza, repository) && !Moves(repository);
}

/// <summary>The retention of a repository in the files of one node, for one command.</summary>
/// <param name="Before">The present one; null if the node has not used the repository.</param>
/// <param name="After">The new one.</param>
internal sealed record RetentionInFile(Retention? Before, Retention After);
