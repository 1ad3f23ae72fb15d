using ZabbixDR.Engine.PgBackRest.Config;

namespace ZabbixDR.Engine.Backups.Keeping;

/// <summary>The sources from which pgBackRest on a node takes its retention.</summary>
/// <param name="Text">Its configuration files.</param>
/// <param name="Variables">The variables of /etc/environment, which override the files.</param>
internal sealed record NodeRetention(
    string Node, string Stanza, ConfigurationText Text, Dictionary<string, string> Variables)
{
    private const string Consequence = "so pgBackRest's own backup or expire would delete kept backups";

    /// <summary>Why this node would delete a repository's kept sets; null if it would not.</summary>
    public GuardFault? FaultOf(RepositorySettings repository)
    {
        var guard = ConfigurationContent.OfRepository(repository with { RetentionKeep = true }, (_, _) => "")
            .Where(entry => entry.Name.Contains("-retention-", StringComparison.Ordinal));
        if (PgBackRestEnvironment.Conflicts(Variables, [.. guard]).FirstOrDefault() is { } variable)
        {
            return new(Node, variable, $"/etc/environment sets {variable}, {Consequence}", "Remove that variable.");
        }

        return RetentionGuard.RemovingIn(Text, Stanza, repository.Number) is not { } retention ? null : new(
            Node,
            retention.SetsText,
            $"pgbackrest.conf limits repository {repository.Number} to {retention.SetsText}, {Consequence}",
            RemedyOf(repository));
    }

    private string RemedyOf(RepositorySettings repository) => repository switch
    {
        { KeepsBackups: false } => "Add keep: true to its retention in the topology file. Connect again, and run "
            + "Install-PgBackRestConfiguration -Merge and Install-DrSchedule. If these backups are no longer needed, "
            + "run Unprotect-PgBackRestBackup and Remove-PgBackRestBackup instead.",
        { Host: { } host } when host != Node =>
            $"Remove the options repo{repository.Number}-retention-* from pgbackrest.conf on {Node}.",
        _ => "Run Install-PgBackRestConfiguration -Merge.",
    };
}

/// <summary>A setting with which a node's pgBackRest would delete kept sets.</summary>
internal sealed record GuardFault(string Node, string Setting, string Finding, string Remedy);
