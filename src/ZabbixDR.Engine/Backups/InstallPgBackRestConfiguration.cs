using ZabbixDR.Engine.Backups.Keeping;
using ZabbixDR.Engine.PgBackRest.Config;
using ZabbixDR.Engine.PgBackRest.Repository;
using ZabbixDR.Engine.Runs.Locks;

namespace ZabbixDR.Engine.Backups;

/// <summary>
/// Installs pgBackRest's configuration on one node, made from the topology. Prepared first, so that the question to the
/// user shows the changes. Before the new file replaces the old one, pgBackRest reads every repository with it on the
/// node: with a wrong passphrase, every backup would be useless.
/// </summary>
public sealed class InstallPgBackRestConfiguration
{
    private const UnixFileMode Mode = UnixFileMode.UserRead | UnixFileMode.UserWrite | UnixFileMode.GroupRead;
    private readonly DeploymentSession _deployment;
    private readonly PgBackRestSources _sources;
    private readonly NodeFile? _file;
    private readonly ConfigurationText? _old;
    private readonly bool _hasIncluded;
    private readonly ConfigurationText _new;

    private InstallPgBackRestConfiguration(
        DeploymentSession deployment, INode node, PgBackRestSources sources, NodeFile? file, ConfigurationText @new)
    {
        var old = sources.Main is { } text ? ConfigurationText.Parse(text) : null;
        _deployment = deployment;
        _file = file;
        _old = old;
        _hasIncluded = sources.Included.Count > 0;
        _sources = sources;
        _new = @new;
        Node = node;
        Path = sources.Path;
        Guard = new(Repositories, deployment.PgBackRest.Stanza, Before, After);
        Difference = (old ?? ConfigurationText.Parse("")).DifferenceTo(@new);
        IsRight = old?.ToString() == @new.ToString()
            && file is { Mode: Mode } && file.Owner == Owner && file.Group == Owner;
    }

    public INode Node { get; }

    /// <summary>The file.</summary>
    public string Path { get; }

    /// <summary>The removed (-) and added (+) lines, without secrets.</summary>
    public IReadOnlyList<string> Difference { get; }

    /// <summary>The settings that the node loses, and what overrides the new file.</summary>
    public IReadOnlyList<string> Warnings =>
    [
        .. Removals(Path, Losses.Removed(Wanted))
            .Concat(Repositories.SelectMany(
                one => Losses.OfRetention(one.Number, one.KeepsBackups ? Retention.Of(one) : null)))
            .Concat(Variables.Select(variable => $"{variable} overrides {Path}. Remove it.")).Select(OnNode),
    ];

    /// <summary>
    /// A sentence for each repository that the new file points to another place, or whose retention
    /// passes between pgBackRest and ZabbixDR.
    /// </summary>
    public IReadOnlyList<string> Moves =>
        [.. Repositories.SelectMany(one => Losses.OfLocation(one.Number)).Concat(Guard.Handovers).Select(OnNode)];

    /// <summary>Whether the file needs no change, owner and mode included.</summary>
    public bool IsRight { get; }

    /// <summary>Whether the node has the stanza, and the new file points a repository of it elsewhere.</summary>
    internal bool MovesRepository => Repositories.Any(one => Guard.Moves(one.Number));

    internal GuardChange Guard { get; }

    private IReadOnlyList<ConfigurationEntry> Wanted { get; init; } = [];

    private IReadOnlyList<string> Variables { get; init; } = [];

    private IReadOnlyList<RepositorySettings> Repositories =>
        RepositoryHost.ReachedBy(_deployment.Topology, Node.Definition);

    private ConfigurationText Before => ConfigurationText.Parse(_sources.Whole ?? "");

    private ConfigurationText After => ConfigurationText.Parse($"{_new}{_sources.Elsewhere}");

    private ConfigurationLosses Losses => new(Before, After, _deployment.PgBackRest.Stanza);

    private string Owner => _deployment.PgBackRest.UserOn(Node.Definition);

    /// <summary>
    /// The nodes that have this file, repository hosts first: the other nodes' files are tried through those hosts.
    /// </summary>
    public static IReadOnlyList<INode> NodesOf(DeploymentSession deployment) =>
        RepositoryHost.AllWithPgBackRest(deployment);

    /// <summary>Reads the node's file and makes the new one. Changes nothing.</summary>
    /// <param name="merge">Whether to keep comments, and the options that the topology could set and does not.</param>
    /// <exception cref="DrException">
    /// <c>RepositoryTypeDiffers</c>, <c>StorageOptionsMissing</c>, <c>ConfigurationElsewhere</c>,
    /// <c>SectionMissing</c>, <c>PlatformUnknown</c>, those of <see cref="NodeFiles"/> and of reading secrets.
    /// </exception>
    public static async Task<InstallPgBackRestConfiguration> PrepareAsync(
        DeploymentSession deployment, INode node, bool merge, CancellationToken cancellation)
    {
        var user = deployment.PgBackRest.UserOn(node.Definition);
        var sources = await deployment.SettingsOf(node, cancellation).PgBackRestWithSecretsAsync()
            .ConfigureAwait(false);
        var wanted = await PgBackRestEntries.OfAsync(deployment, node, cancellation).ConfigureAwait(false);
        var settings = deployment.Topology.PgBackRest!;
        var before = ConfigurationText.Parse(sources.Whole ?? "");
        var own = new HostOptions(before, settings.Stanza);
        RequireStorage(deployment.Topology, node, sources.Path, own);
        var entries = WithoutIncluded(node, sources, settings.Stanza, wanted);
        var file = sources.Main is null
            ? null
            : await NodeFiles.StatAsync(node, sources.Path, cancellation).ConfigureAwait(false);
        var content = merge && sources.Main is { } main
            ? ConfigurationMerge.Of(main, sources.Elsewhere, settings.Stanza, wanted)
            : own.CarryOver(ConfigurationContent.Whole(entries), sources.Main ?? "", wanted);
        var variables = await DrException
            .UnlessAbsentAsync(
                () => PgBackRestEnvironment.FindConflictsAsync(deployment.Topology, node, wanted, cancellation))
            .ConfigureAwait(false);
        return new InstallPgBackRestConfiguration(deployment, node, sources, file, content)
        {
            Wanted = wanted,
            Variables = [.. variables ?? []],
        };
    }

    /// <summary>A sentence for each repository in which the node's backups end.</summary>
    /// <param name="used">The numbers of the repositories that have sets. The others can move without a loss.</param>
    internal IEnumerable<string> Abandoned(IEnumerable<int> used) =>
        used.SelectMany(Losses.OfLocation).Concat(Losses.OfRepositories()).Select(OnNode);

    /// <summary>
    /// The same file with the present retention of a repository. If the node has none yet, it gets an unlimited one.
    /// </summary>
    internal InstallPgBackRestConfiguration WithoutRetentionOf(RepositorySettings repository)
    {
        var text = Repositories.All(one => one.Number != repository.Number)
            ? _new
            : Guard.WithoutRetentionOf(repository, _sources, _new);
        return new(_deployment, Node, _sources, _file, text) { Wanted = Wanted, Variables = Variables };
    }

    /// <summary>The result where the file needs no change.</summary>
    public PgBackRestConfiguration Unchanged() => new() { Node = Node.Name, Path = Path, Changed = false };

    /// <summary>Has pgBackRest read the repositories with the new file. A new host can read them only now.</summary>
    /// <param name="force">
    /// Whether to accept a repository that cannot be reached now.
    /// A repository that the new configuration does not open is refused all the same.
    /// </param>
    /// <param name="acceptsLoss">Whether to accept that pgBackRest will delete kept backups.</param>
    /// <param name="timeLimit">The longest time for reading the repositories.</param>
    /// <exception cref="DrException">
    /// <c>RepositoryNotOpened</c>, <c>RepositoryUnproven</c>, <c>KeptBackupsUnguarded</c>, <c>RunHoldsNode</c> and
    /// those of <see cref="NodeFiles"/>.
    /// </exception>
    public async Task<ConfigurationTrial> TryAsync(
        ChangePermit permit, bool force, bool acceptsLoss, TimeSpan timeLimit, CancellationToken cancellation)
    {
        var changing = await _deployment.Nodes.ChangingAsync(Node, permit, cancellation).ConfigureAwait(false);
        var node = await SharedNode.OfAsync(changing, cancellation, permit.Command).ConfigureAwait(false);
        var folder = AsOwner.FolderOf(Path);
        await node.RunAsync(AsOwner.MakeFolder(folder, Owner, "0750"), cancellation).ConfigureAwait(false);
        var (tried, failure) = await DrException.TryAsync(() => ReadWithNewFileAsync(node, timeLimit, cancellation))
            .ConfigureAwait(false);
        tried ??= force && failure!.Id != nameof(RepositoryNotOpened) ? [] : throw failure!;
        var empty = tried.Where(one => !one.HasStanza).Select(one => one.Number).ToList();
        var unmounted = await FindUnmountedAsync(empty, cancellation).ConfigureAwait(false);
        var retentions = (
            from repository in Repositories
            let unread = failure ?? unmounted.GetValueOrDefault(repository.Number)
            let sets = tried.Where(one => one.Number == repository.Number).SelectMany(one => one.Sets)
            select new RetentionChange(
                repository, Guard.Of(repository), (unread is null ? [.. sets] : null, unread), Clock.Now)).ToList();
        if (!acceptsLoss && retentions.Find(one => one.KeptLoss is not null) is { } unguarded)
        {
            throw KeepErrors.KeptBackupsUnguarded(Node.Name, unguarded.KeptLoss!);
        }

        return new(node, retentions)
        {
            Opened = [.. tried.Where(one => one.HasStanza).Select(one => one.Number)],
            Empty = [.. empty.Except(unmounted.Keys)],
        };
    }

    /// <summary>Copies the old file, and replaces it.</summary>
    /// <exception cref="DrException">
    /// <c>ConfigurationNotTaken</c>, <c>RunHoldsNode</c> and those of <see cref="NodeFiles"/>. The file is unchanged
    /// then.
    /// </exception>
    public async Task<PgBackRestConfiguration> RunAsync(ConfigurationTrial trial, CancellationToken cancellation)
    {
        ArgumentNullException.ThrowIfNull(trial);
        var node = trial.Node;
        var kept = _old is null ? null : await CopyOldAsync(node, cancellation).ConfigureAwait(false);
        await WriteAsync(node, Path, cancellation).ConfigureAwait(false);
        await RequireAcceptedAsync(node, cancellation).ConfigureAwait(false);
        return new PgBackRestConfiguration
        {
            Node = Node.Name,
            Path = Path,
            Changed = true,
            Difference = Difference,
            KeptAs = kept,
            Opened = trial.Opened,
            Empty = trial.Empty,
        };
    }

    private string OnNode(string text) => $"{Node.Name}: {text}";

    private async Task<Dictionary<int, DrException>> FindUnmountedAsync(List<int> empty, CancellationToken cancellation)
    {
        var unmounted = new Dictionary<int, DrException>();
        foreach (var repository in Repositories)
        {
            try
            {
                await RepositoryGuard.DemandAsync(Node, repository, cancellation).ConfigureAwait(false);
                if (empty.Contains(repository.Number))
                {
                    await RepositoryGuard.DemandMountOfFstabAsync(Node, repository, cancellation).ConfigureAwait(false);
                }
            }
            catch (DrException failure) when (failure.Kind == DrErrorKind.Precondition)
            {
                unmounted.Add(repository.Number, failure);
                _deployment.Notices.Add(failure.Message);
            }
        }

        return unmounted;
    }

    private static void RequireStorage(DrTopology topology, INode node, string path, HostOptions own)
    {
        foreach (var repository in RepositoryHost.ReachedBy(topology, node.Definition))
        {
            if (own.ContradictedType(repository) is { } type)
            {
                throw RepositoryTypeDiffers(node, repository, SafeText.Of(type));
            }

            if (own.MissingFor(repository) is { } option)
            {
                throw StorageOptionsMissing(node, path, repository, option);
            }
        }
    }

    // pgBackRest refuses an option that is set in two files, so the new file leaves out the options of included files.
    // One in a section that pgBackRest prefers would override the new file.
    private static List<ConfigurationEntry> WithoutIncluded(
        INode node, PgBackRestSources sources, string stanza, IReadOnlyList<ConfigurationEntry> entries)
    {
        var elsewhere = ConfigurationText.Parse(sources.Elsewhere);
        foreach (var entry in entries)
        {
            var sections = entry.Commands.Select(command => elsewhere.SectionInEffect(stanza, command, entry.Name));
            foreach (var section in sections.OfType<string>().Where(one => !entry.IsMetBy(Find(elsewhere, one))))
            {
                var file = sources.Included.First(one => Find(ConfigurationText.Parse(one.Text), section) is not null);
                throw ConfigurationElsewhere(node, file.Path, entry with { Section = section });
            }

            string? Find(ConfigurationText text, string section) => text.Find(section, entry.Name);
        }

        return [.. entries.Where(entry => elsewhere.Find(entry.Section, entry.Name) is null)];
    }

    private static IEnumerable<string> Removals(string path, IReadOnlyList<string> removed)
    {
        if (removed.Count > 0)
        {
            yield return $"the new {path} removes or resets settings that the topology does not have: "
                + $"{SafeText.Of(string.Join(", ", removed))}. -Merge keeps those that still apply.";
        }
    }

    // Only in its final place does pgBackRest read the file together with all other sources.
    private async Task RequireAcceptedAsync(SharedNode node, CancellationToken cancellation)
    {
        var configuration = _deployment.PgBackRest.ConfigurationOn(node);
        var (_, failure) = await DrException.TryAsync(() => configuration.ComplaintsAsync(cancellation))
            .ConfigureAwait(false);
        if (failure?.Id != "ConfigurationRefused")
        {
            return;
        }

        if (_old is null || _file is null)
        {
            await node.RunAsync(AsOwner.Remove(Path), CancellationToken.None).ConfigureAwait(false);
        }
        else
        {
            var attributes = new FileAttributesOnNode(_file.Owner, _file.Group, _file.Mode);
            var content = Encoding.UTF8.GetBytes(_old.ToString());
            await NodeFiles.WriteAsync(node, Path, content, attributes, CancellationToken.None).ConfigureAwait(false);
        }

        throw ConfigurationNotTaken(failure);
    }

    private async Task<IReadOnlyList<RepositoryTrial>> ReadWithNewFileAsync(
        SharedNode node, TimeSpan timeLimit, CancellationToken cancellation)
    {
        var path = $"{Path}.zabbixdr-trial";
        await WriteAsync(node, path, cancellation).ConfigureAwait(false);
        try
        {
            var trials = await _deployment.PgBackRest.Within(timeLimit)
                .ConfigurationOn(node).TryAsync(path, _hasIncluded, cancellation).ConfigureAwait(false);
            foreach (var failed in trials.Where(one => one.Failure is not null))
            {
                throw failed.Failure!.Kind is DrErrorKind.Authentication
                    ? RepositoryNotOpened(failed)
                    : RepositoryUnproven(failed.Failure);
            }

            await new ConnectionsOfNewFile(_deployment, Node, path, _hasIncluded)
                .RequireAsync(Before, After, cancellation).ConfigureAwait(false);
            return trials;
        }
        finally
        {
            await node.RunAsync(AsOwner.Remove(path), CancellationToken.None).ConfigureAwait(false);
        }
    }

    private async Task<string> CopyOldAsync(SharedNode node, CancellationToken cancellation)
    {
        var copy = string.Create(CultureInfo.InvariantCulture, $"{Path}.{Clock.Now.UtcDateTime:yyyyMMdd'T'HHmmss'Z'}");
        var command = AsOwner.Run(AsOwner.FolderOf(Path), "cp", "-pT", "--", Path, copy);
        await node.RunAsync(command, cancellation).ConfigureAwait(false);
        return copy;
    }

    private Task WriteAsync(SharedNode node, string path, CancellationToken cancellation)
    {
        var attributes = new FileAttributesOnNode(Owner, Owner, Mode);
        return NodeFiles.WriteAsync(node, path, Encoding.UTF8.GetBytes(_new.ToString()), attributes, cancellation);
    }

    /// <error>The node has a repository on Azure, GCS, SFTP or CIFS, and the topology gives it another type.</error>
    private static DrException RepositoryTypeDiffers(INode node, RepositorySettings repository, string type) =>
        DrException.Refusal(
            DrErrorKind.Precondition,
            node.Name,
            "Preparing pgBackRest's configuration",
            $"repository {repository.Number} has the type {type} on the node, but {repository.Type.OptionValue()} in "
            + "the topology. Archiving would stop, and its backups would be inaccessible",
            HostOptions.TypeRemedy($"repo{repository.Number}-type", type));

    /// <error>The node's own configuration does not say how to reach a repository on Azure, GCS or SFTP.</error>
    private static DrException StorageOptionsMissing(
        INode node, string path, RepositorySettings repository, string option) => DrException.Refusal(
        DrErrorKind.Precondition,
        node.Name,
        "Preparing pgBackRest's configuration",
        $"{option} is not set on the node, and the topology has no key for it",
        $"Add the repo{repository.Number}-{repository.Type.OptionValue()}-* options to [global] in {path}, or bring "
        + "the file back with Restore-DrConfiguration.");

    /// <error>Another pgBackRest configuration file sets an option to a different value.</error>
    private static DrException ConfigurationElsewhere(INode node, string path, ConfigurationEntry entry) =>
        DrException.Refusal(
            DrErrorKind.Precondition,
            node.Name,
            "Preparing pgBackRest's configuration",
            $"{path} sets [{entry.Section}] {entry.Name} to a value that differs from the topology, "
            + "and the main file cannot override it",
            $"Change it there to {entry}, remove it there, or correct {entry.Key} in the topology file.");

    /// <error>pgBackRest rejected the new configuration file. The old one was restored.</error>
    private DrException ConfigurationNotTaken(DrException failure) => DrException.Of(
        DrErrorKind.Precondition,
        Node.Name,
        $"Reading the new {Path} in its final location",
        failure.Message,
        "The old file was restored. Remove the options that are also set elsewhere.",
        failure);

    /// <error>The passphrase or the keys of the topology do not open the repository.</error>
    private DrException RepositoryNotOpened(RepositoryTrial trial) => DrException.Of(
        DrErrorKind.Authentication,
        Node.Name,
        $"Reading repository {trial.Number} with the new configuration before it is installed",
        $"the passphrase or the keys of the topology do not open it ({trial.Failure!.Message})",
        "Give the passphrase that the repository was created with (a new one needs a new repository), "
        + "and keys that the object store accepts. Otherwise no backup in it can be read.");

    /// <error>A repository could not be read with the new configuration.</error>
    private DrException RepositoryUnproven(DrException failure) => DrException.Of(
        failure.Kind,
        Node.Name,
        "Reading the repositories with the new configuration before it is installed",
        failure.Message,
        "Correct the topology or the connection to the repository. -Force installs the file anyway.",
        failure);
}
