using ZabbixDR.Engine.Cluster;
using ZabbixDR.Engine.Observation.History;
using ZabbixDR.Engine.PgBackRest;
using ZabbixDR.Engine.PgBackRest.Info;
using ZabbixDR.Engine.PgBackRest.Wal;

namespace ZabbixDR.Engine.Backups;

/// <summary>
/// Reads the sets in the repositories. It works without a primary too, since the sets matter most when it is lost.
/// </summary>
public static class ReadBackups
{
    /// <summary>Asks the primary or, where there is none, the first node with pgBackRest that answers.</summary>
    /// <param name="repository">The number of one repository; null for all.</param>
    /// <param name="timeLimit">The longest time for one query to pgBackRest.</param>
    /// <returns>The answer of that node. Where no node answers: no sets, and the failure of each node.</returns>
    /// <exception cref="DrException">
    /// <c>SectionMissing</c>, <c>RepositoryUnknown</c>, and with a primary those of
    /// <see cref="PgBackRestClient.ReadAsync"/>.
    /// </exception>
    public static async Task<StanzaContent> FromAnyNodeAsync(
        DeploymentSession deployment, int? repository, TimeSpan timeLimit, CancellationToken cancellation) =>
        (await WithNodeAsync(deployment, repository, timeLimit, cancellation).ConfigureAwait(false)).Content;

    /// <summary>Like <see cref="FromAnyNodeAsync"/>, but for all stanzas in the repositories.</summary>
    /// <exception cref="DrException">Those of <see cref="FromAnyNodeAsync"/>.</exception>
    public static async Task<StanzaContent> OfAllStanzasAsync(
        DeploymentSession deployment, int? repository, TimeSpan timeLimit, CancellationToken cancellation)
    {
        var client = deployment.PgBackRest.Within(timeLimit);
        var (_, content) = await ReadAsync(
            deployment, repository, (node, token) => client.ReadAllStanzasAsync(node, repository, token), cancellation)
            .ConfigureAwait(false);
        return content;
    }

    /// <summary>Reads all sets, and the details of those with one of the labels.</summary>
    /// <exception cref="DrException">Those of <see cref="FromAnyNodeAsync"/>.</exception>
    public static async Task<StanzaContent> WithDetailsAsync(
        DeploymentSession deployment,
        IReadOnlyCollection<string> labels,
        int? repository,
        TimeSpan timeLimit,
        CancellationToken cancellation)
    {
        var (node, content) = await WithNodeAsync(deployment, repository, timeLimit, cancellation)
            .ConfigureAwait(false);
        var client = deployment.PgBackRest.Within(timeLimit);
        var sets = new List<PgBackRestBackup>();
        foreach (var backup in content.Backups)
        {
            sets.Add(labels.Contains(backup.Label)
                ? await client.ReadSetAsync(node!, backup, cancellation).ConfigureAwait(false)
                : backup);
        }

        return content with { Backups = sets };
    }

    /// <summary>Like <see cref="FromAnyNodeAsync"/>, with the node that answered; null where none did.</summary>
    internal static Task<(INode? Node, StanzaContent Content)> WithNodeAsync(
        DeploymentSession deployment, int? repository, TimeSpan timeLimit, CancellationToken cancellation)
    {
        var client = deployment.PgBackRest.Within(timeLimit);
        return ReadAsync(
            deployment, repository, (node, token) => client.ReadAsync(node, repository, token), cancellation);
    }

    private static async Task<(INode? Node, StanzaContent Content)> ReadAsync(
        DeploymentSession deployment,
        int? repository,
        Func<INode, CancellationToken, Task<StanzaContent>> read,
        CancellationToken cancellation)
    {
        if (repository is { } number)
        {
            RepositoryHost.Demand(deployment.Topology, number);
        }

        if (await PrimaryAsync(deployment, cancellation).ConfigureAwait(false) is { } primary)
        {
            var content = await read(primary.Node, cancellation).ConfigureAwait(false);
            var isOwn = content.Backups.All(set => set.Stanza == deployment.PgBackRest.Stanza);
            return (primary.Node, !isOwn ? content : await HistoryInService
                .AddAsync(deployment, primary.Identity, content, cancellation).ConfigureAwait(false));
        }

        var nodes = RepositoryHost.AllWithPgBackRest(deployment);
        var outcomes = await FirstAnswer.AskAsync(nodes, read, _ => true, TimeSpan.Zero, cancellation)
            .ConfigureAwait(false);
        return outcomes.FirstOrDefault(outcome => outcome.Value is not null) is { } answered
            ? (answered.Node, answered.Value!)
            : (null, new StanzaContent([], [.. outcomes.Select(outcome => outcome.Failure!)]));
    }

    /// <summary>
    /// Whether a recovery to a moment may start from a set: it must have stopped by then for certain.
    /// </summary>
    public static bool IsEligible(PgBackRestBackup backup, DateTimeOffset moment) =>
        RecoverySpan.SurelyStopped(backup) <= moment;

    /// <summary>The error for a stanza that the repositories do not hold.</summary>
    /// <error>The repositories do not have the stanza.</error>
    public static DrException StanzaMissing(string stanza, IReadOnlyList<string> others) => DrException.Of(
        DrErrorKind.NotFound,
        null,
        $"Looking for the stanza {stanza}",
        $"the repositories hold {(others.Count > 0 ? string.Join(", ", others) : "no stanza")}",
        "Name one of these, or * for all.");

    /// <summary>The error for a label that no set has.</summary>
    /// <error>No repository that was read has a backup set with this label.</error>
    public static DrException BackupMissing(string? node, string label) => DrException.Of(
        DrErrorKind.NotFound,
        node,
        $"Looking for the set {label}",
        "none of the repositories that were read has it",
        "It may have expired. Get-PgBackRestBackup lists the existing sets.");

    /// <summary>Finds the set with a label, which must be in one repository only.</summary>
    /// <exception cref="DrException"><c>BackupMissing</c>, <c>BackupAmbiguous</c>.</exception>
    internal static PgBackRestBackup Only(INode node, IEnumerable<PgBackRestBackup> backups, string label) =>
        backups.Where(set => set.Label == label).ToList() switch
        {
            [] => throw BackupMissing(node.Name, label),
            [var only] => only,
            var found => throw BackupAmbiguous(label, found),
        };

    /// <error>Several repositories have a backup set with this label.</error>
    private static DrException BackupAmbiguous(string label, IReadOnlyList<PgBackRestBackup> found) => DrException.Of(
        DrErrorKind.InvalidData,
        null,
        $"Looking for the set {label}",
        $"repositories {string.Join(" and ", found.Select(set => set.Repository))} each have a set with this label",
        "Name the repository with -Repository.");

    private static async Task<PrimaryNode?> PrimaryAsync(DeploymentSession deployment, CancellationToken cancellation)
    {
        try
        {
            return await FindPrimary.RunAsync(deployment, cancellation).ConfigureAwait(false);
        }
        catch (DrException)
        {
            // pgBackRest reads the same repositories from any node, and each set names the node that it was read from.
            return null;
        }
    }
}
