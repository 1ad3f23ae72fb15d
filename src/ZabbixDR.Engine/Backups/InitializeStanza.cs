using ZabbixDR.Engine.Cluster;
using ZabbixDR.Engine.PgBackRest;
using ZabbixDR.Engine.PgBackRest.Config;
using ZabbixDR.Engine.PgBackRest.Repository;
using ZabbixDR.Engine.Runs.Locks;

namespace ZabbixDR.Engine.Backups;

/// <summary>
/// Creates the stanza in every repository, on the primary. Verifies that each repository names this database, and that
/// a switched WAL segment arrives there. Before that, it checks what would make pgBackRest fail with an unclear
/// message.
/// </summary>
public sealed class InitializeStanza
{
    private readonly DeploymentSession _deployment;
    private readonly PostgresPlace _place;
    private readonly bool _upgrade;
    private readonly TimeSpan _timeLimit;

    private InitializeStanza(
        DeploymentSession deployment,
        INode leader,
        PostgresPlace place,
        PgBackRestOnNode configuration,
        IReadOnlyList<PgBackRestStanza> found,
        bool upgrade,
        TimeSpan timeLimit)
    {
        _timeLimit = timeLimit;
        _deployment = deployment;
        _place = place;
        Found = found;
        Configuration = configuration;
        _upgrade = upgrade;
        Leader = leader;
    }

    /// <summary>
    /// 5 minutes. Creating a stanza writes a few small files to each repository, but pgBackRest waits for a silent
    /// object store for nine times its io-timeout.
    /// </summary>
    public static TimeSpan DefaultTimeLimit { get; } = TimeSpan.FromMinutes(5);

    /// <summary>The primary.</summary>
    public INode Leader { get; }

    /// <summary>The work on the primary, for the question to the user.</summary>
    public string Action => (IsComplete, IsUpgrade) switch
    {
        (true, _) => "Switch a WAL segment and wait for it in every repository: pgbackrest check",
        (_, true) => $"Upgrade the stanza to PostgreSQL {_place.Version} with: {MakeCommand}",
        _ => $"Create the stanza with: {MakeCommand}",
    };

    /// <summary>The stanza's name.</summary>
    internal string Name => _deployment.PgBackRest.Stanza;

    /// <summary>pgBackRest's configuration on the primary.</summary>
    internal PgBackRestOnNode Configuration { get; }

    /// <summary>The stanza in each repository that has it.</summary>
    internal IReadOnlyList<PgBackRestStanza> Found { get; }

    private ChangingCommand MakeCommand => _deployment.PgBackRest.MakeStanzaCommand(Leader, IsUpgrade, _timeLimit);

    // A stanza that exists nowhere yet is created, whatever was asked.
    private bool IsUpgrade => _upgrade && Found.Any(stanza => !IsOfThisDatabase(stanza));

    private bool IsComplete => IsInEveryRepository(Found) && Found.All(IsOfThisDatabase);

    /// <summary>Finds the primary and checks the preconditions. Changes nothing.</summary>
    /// <param name="upgrade">Whether to upgrade a stanza of another database to the server's.</param>
    /// <param name="force">Whether to do so even if that database has the same version, and backups.</param>
    /// <param name="timeLimit">The longest time for creating the stanza, and for one query to pgBackRest.</param>
    /// <exception cref="DrException">
    /// <c>SectionMissing</c>; those of <see cref="FindPrimary"/>, <see cref="RepositoryGuard"/> and
    /// <see cref="PgBackRestClient.StanzasAsync"/>; <c>DataDirectoryDiffers</c>, <c>StanzaOfOtherDatabase</c>,
    /// <c>StanzaOfOtherVersion</c>, <c>RepositoryNotEncrypted</c>.
    /// </exception>
    public static async Task<InitializeStanza> PrepareAsync(
        DeploymentSession deployment, bool upgrade, bool force, TimeSpan timeLimit, CancellationToken cancellation)
    {
        var client = deployment.PgBackRest.AtMost(timeLimit);
        var leader = (await FindPrimary.RunAsync(deployment, cancellation).ConfigureAwait(false)).Node;
        foreach (var repository in deployment.Topology.PgBackRest!.Repositories)
        {
            var host = RepositoryHost.Of(deployment, repository) ?? leader;
            await RepositoryGuard.DemandAsync(host, repository, cancellation).ConfigureAwait(false);
        }

        var place = await deployment.Postgres.GetPlaceAsync(leader, cancellation).ConfigureAwait(false);
        var configured = await deployment.SettingsOf(leader, cancellation).PgBackRestAsync().ConfigureAwait(false);

        // pgBackRest itself reports a missing section or option.
        if (ServerMismatch.OfPath(configured.File, client.Stanza, place.DataDirectory) is { Configured: not null } path)
        {
            throw DataDirectoryDiffers(leader, configured.Path, client.Stanza, path);
        }

        var found = await client.StanzasAsync(leader, cancellation).ConfigureAwait(false);
        foreach (var empty in deployment.Topology.PgBackRest.Repositories
            .ExceptBy(found.Select(stanza => stanza.Repository), one => one.Number))
        {
            var host = RepositoryHost.Of(deployment, empty) ?? leader;
            await RepositoryGuard.DemandMountOfFstabAsync(host, empty, cancellation).ConfigureAwait(false);
            if (empty.AllowUnencrypted is not true
                && !await IsEncryptedAsync(deployment, host, empty, cancellation).ConfigureAwait(false))
            {
                throw RepositoryNotEncrypted(host, empty);
            }
        }

        var work = new InitializeStanza(deployment, leader, place, configured, found, upgrade, timeLimit);
        work.RequireFit(force);
        return work;
    }

    /// <summary>
    /// Creates the stanza where it is missing, reads it back from every repository, and waits for a WAL segment there.
    /// </summary>
    /// <param name="archiveTimeout">The longest time for the segment to arrive; null to switch none.</param>
    /// <returns>The stanza in each repository.</returns>
    /// <exception cref="DrException">
    /// <c>RunHoldsNode</c>, <c>StanzaUnproven</c>, those of <see cref="PgBackRestErrors.From"/>.
    /// </exception>
    public async Task<IReadOnlyList<PgBackRestStanza>> RunAsync(
        ChangePermit permit, TimeSpan? archiveTimeout, CancellationToken cancellation)
    {
        var client = _deployment.PgBackRest.AtMost(_timeLimit);
        var changing = await _deployment.Nodes.ChangingAsync(Leader, permit, cancellation).ConfigureAwait(false);
        var leader = await SharedNode.OfAsync(changing, cancellation, permit.Command).ConfigureAwait(false);
        if (!IsComplete)
        {
            var work = client.WorkOn(leader);
            await work.MakeStanzaAsync(IsUpgrade, _timeLimit, cancellation).ConfigureAwait(false);
            await work.PushHistoriesAsync(_place.DataDirectory, _timeLimit, cancellation).ConfigureAwait(false);
        }

        var made = await client.StanzasAsync(leader, cancellation).ConfigureAwait(false);
        if (!IsInEveryRepository(made) || !made.All(IsOfThisDatabase))
        {
            throw StanzaUnproven(made);
        }

        if (archiveTimeout is { } limit)
        {
            await client.WorkOn(leader).CheckAsync(limit, cancellation).ConfigureAwait(false);
        }

        var isChecked = archiveTimeout is not null;
        return [.. made.Select(stanza => stanza with { Change = ChangeOf(stanza), IsChecked = isChecked })];
    }

    // The host's own file decides, which may be older than the topology.
    private static async Task<bool> IsEncryptedAsync(
        DeploymentSession deployment, INode host, RepositorySettings repository, CancellationToken cancellation)
    {
        var own = await deployment.SettingsOf(host, cancellation).PgBackRestAsync().ConfigureAwait(false);
        return own.Encrypts(deployment.PgBackRest.Stanza, repository.Number);
    }

    private PgBackRestStanzaChange ChangeOf(PgBackRestStanza made) =>
        Found.FirstOrDefault(before => before.Repository == made.Repository) switch
        {
            null => PgBackRestStanzaChange.Created,
            var before when !IsOfThisDatabase(before) => PgBackRestStanzaChange.Upgraded,
            _ => PgBackRestStanzaChange.None,
        };

    /// <summary>
    /// Each attempt of pg_upgrade makes a new system identifier, and so does an empty cluster that was created by
    /// mistake. The backups of that one would make the real ones expire. So within one version, a database that has
    /// backups is left only by force.
    /// </summary>
    internal static bool NeedsForce(PgBackRestStanza other, int version) =>
        other.PostgresVersion == $"{version}" && other.Backups > other.EarlierBackups;

    /// <summary>The advice for a stanza of another database with the server's version.</summary>
    internal static string RemedyForOtherDatabase(PgBackRestStanza other, int version) =>
        "If the server replaces that database, as after a second attempt at pg_upgrade, run Initialize-PgBackRestStanza"
        + $" -Upgrade{(NeedsForce(other, version) ? " -Force" : "")} (pgbackrest stanza-upgrade), and take a full "
        + "backup. The older backups then expire under the retention. If the stanza belongs to another database, use "
        + "another stanza or another repository path.";

    private void RequireFit(bool force)
    {
        var refused = Found.Where(stanza => !IsOfThisDatabase(stanza))
            .FirstOrDefault(other => !_upgrade || (NeedsForce(other, _place.Version) && !force));
        if (refused is not null)
        {
            throw StanzaMismatch.Of(refused, _place) is { IsOfOtherVersion: false }
                ? StanzaOfOtherDatabase(refused)
                : StanzaOfOtherVersion(refused);
        }
    }

    private bool IsOfThisDatabase(PgBackRestStanza stanza) => StanzaMismatch.Of(stanza, _place) is null;

    private bool IsInEveryRepository(IReadOnlyList<PgBackRestStanza> stanzas) =>
        _deployment.Topology.PgBackRest!.Repositories
            .All(repository => stanzas.Any(stanza => stanza.Repository == repository.Number));

    /// <error>A new stanza would not be encrypted, and the topology does not allow that.</error>
    private static DrException RepositoryNotEncrypted(INode host, RepositorySettings repository) => DrException.Refusal(
        DrErrorKind.Precondition,
        host.Name,
        $"Creating the stanza in repository {repository.Number}",
        "pgBackRest's configuration has no passphrase for it, and a stanza cannot be encrypted later",
        repository.CipherPass is not null
            ? "Run Install-PgBackRestConfiguration -Merge, and then this command again."
            : "Put the output of openssl rand -hex 32 into a file with mode 0600, and give that repository "
                + "cipherPass: file:PATH in the topology. Connect again, and run Install-PgBackRestConfiguration "
                + "-Merge. To do without encryption, give it allowUnencrypted: true instead.")
        .Advising(RepairCmdlets.InstallConfiguration);

    /// <error>pg1-path in pgBackRest's configuration is not the data directory of the server.</error>
    private static DrException DataDirectoryDiffers(INode node, string file, string stanza, ServerMismatch mismatch) =>
        DrException.Of(
            DrErrorKind.Precondition,
            node.Name,
            $"Comparing pg1-path of stanza {stanza} in {file} with the running server",
            $"{mismatch}",
            "Correct postgres.dataDirectory in the topology file if it is wrong. "
            + "Then run Install-PgBackRestConfiguration.")
            .Advising(RepairCmdlets.InstallConfiguration);

    /// <error>The stanza belongs to a database with another system identifier.</error>
    private DrException StanzaOfOtherDatabase(PgBackRestStanza stanza) => DrException.Of(
        DrErrorKind.InvalidData,
        Leader.Name,
        $"Comparing the stanza {stanza.Name} in repository {stanza.Repository} with the running server",
        $"the stanza belongs to the database with the system identifier {stanza.SystemIdentifier} and holds "
        + $"{stanza.Backups - stanza.EarlierBackups} backups of it; "
        + $"the server's system identifier is {_place.SystemIdentifier}",
        RemedyForOtherDatabase(stanza, _place.Version))
        .Advising(RepairCmdlets.InitializeStanza);

    /// <error>The stanza belongs to another major version of PostgreSQL.</error>
    private DrException StanzaOfOtherVersion(PgBackRestStanza stanza) => DrException.Of(
        DrErrorKind.Precondition,
        Leader.Name,
        $"Comparing the stanza {stanza.Name} in repository {stanza.Repository} with the running server",
        $"the stanza is for PostgreSQL {stanza.PostgresVersion}, but the server's version is {_place.Version}",
        "After a major upgrade, run Initialize-PgBackRestStanza -Upgrade on the upgraded database, "
        + "then take a full backup. If there was no upgrade, the stanza belongs to another database.")
        .Advising(RepairCmdlets.InitializeStanza);

    /// <error>After its creation, the stanza is not listed in every repository of the topology.</error>
    private DrException StanzaUnproven(IReadOnlyList<PgBackRestStanza> made)
    {
        var expected = string.Join(", ", _deployment.Topology.PgBackRest!.Repositories.Select(one => one.Number));
        var found = made.Count == 0 ? "none" : string.Join(", ", made.Select(stanza => stanza.Repository));
        return DrException.Of(
            DrErrorKind.InvalidData,
            Leader.Name,
            $"Reading back the stanza {Name}",
            $"the topology has the repositories {expected}, but pgbackrest info lists the stanza in {found}",
            "Compare the node's configuration with the topology: Test-PgBackRestConfiguration.");
    }
}
