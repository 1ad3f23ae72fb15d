using System.Management.Automation;
using ZabbixDR.Engine;
using ZabbixDR.Engine.Backups;
using ZabbixDR.Engine.PgBackRest;
using ZabbixDR.Pipeline.Cmdlets;
using ZabbixDR.Pipeline.Parameters;

namespace ZabbixDR.Commands.Backups;

/// <summary>
/// Writes pgBackRest's configuration on the PostgreSQL nodes and repository hosts, from the topology.
/// </summary>
/// <remarks>
/// <para>Use it to set up pgBackRest, and after each change in the pgbackrest section of the topology. This section
/// defines repositories, retention, keys and passphrase, compression, timeouts and paths. The module supplies defaults
/// for options that it omits.</para>
/// <para>-WhatIf shows the lines that would change on each node, without secrets. Before a new file replaces the old
/// one, pgBackRest on that node must be able to read every repository with it. If the new passphrase or keys do not
/// open a repository, nothing is written (RepositoryNotOpened).</para>
/// <para>Options for which the topology has no key are preserved, such as the address and the keys of a repository on
/// Azure, GCS or SFTP. The type of such a repository is never changed (RepositoryTypeDiffers).</para>
/// <para>A warning names each setting that the node would lose, a retention that changes between days and backups, and
/// a PGBACKREST_ variable that overrides the file. If a repository gets a different path or bucket, the command says so
/// before it writes anything.</para>
/// <para>If a repository's retention has keep, weekly, monthly or yearly, the file gets an unlimited retention, because
/// pgBackRest would delete kept backups. If you remove these keys again, a warning lists the backups that pgBackRest
/// will delete, and the command needs -Force.</para>
/// <para>Such a repository records its retention, so that an outdated topology expires nothing. If the topology
/// shortens the retention, the command lists the backups that will be removed, and prompts.</para>
/// <para>A copy of the old file stays beside the new one. The new file belongs to the database user and has mode 0640.
/// A second run changes nothing.</para>
/// <para>Repository hosts come first, because the other nodes reach the repository through them. They connect with
/// pgBackRest's own SSH: exchange the keys for it yourself.</para>
/// </remarks>
/// <example>
/// <code>Install-PgBackRestConfiguration -WhatIf</code>
/// <para>Shows what would change on each node.</para>
/// </example>
/// <example>
/// <code>Get-DrNode pg-siteB | Install-PgBackRestConfiguration</code>
/// <para>Writes the file on this node only.</para>
/// </example>
/// <example>
/// <code>Install-PgBackRestConfiguration -Merge -Confirm:$false</code>
/// <para>Sets the options of the topology and keeps everything else in the files. Does not prompt.</para>
/// </example>
/// <seealso cref="Checks.TestPgBackRestConfigurationCommand"/>
/// <seealso cref="MountPgBackRestRepositoryCommand"/>
/// <seealso cref="InitializePgBackRestStanzaCommand"/>
[Cmdlet(
    VerbsLifecycle.Install, "PgBackRestConfiguration",
    SupportsShouldProcess = true, ConfirmImpact = ConfirmImpact.Medium)]
[OutputType(typeof(PgBackRestConfiguration))]
public sealed class InstallPgBackRestConfigurationCommand : ChangedNodesCmdlet
{
    private readonly HashSet<int> _withoutStanza = [];

    /// <summary>
    /// Also keeps the options that the topology could set but does not, comments, and the order of lines. Each option
    /// is set in the section that pgBackRest takes it from.
    /// </summary>
    [Parameter]
    public SwitchParameter Merge { get; set; }

    /// <summary>
    /// Writes the file even if a repository cannot be reached for the test (RepositoryUnproven), or if pgBackRest will
    /// then delete kept backups (KeptBackupsUnguarded). A repository that cannot be opened with its passphrase is still
    /// refused. It also turns keeping off without a prompt.
    /// </summary>
    [Parameter]
    public SwitchParameter Force { get; set; }

    /// <summary>
    /// Maximum time for one pgBackRest query, such as 30s; up to 49d. Default: 1 minute. An object store that does not
    /// answer is reported after 45 seconds, with the number of its repository.
    /// </summary>
    [Parameter]
    [Alias("TimeLimit")]
    [Duration(IsLimit = true)]
    public TimeSpan Timeout { get; set; } = PgBackRestClient.DefaultTimeLimit;

    /// <inheritdoc/>
    protected override async Task EndAsync(CancellationToken cancellation)
    {
        List<(InstallPgBackRestConfiguration? Install, DrException? Failure)> prepared = [];
        foreach (var node in InstallPgBackRestConfiguration.NodesOf(Deployment).Intersect(ChosenNodes()))
        {
            prepared.Add(await DrException.TryAsync(
                () => InstallPgBackRestConfiguration.PrepareAsync(Deployment, node, Merge, cancellation)));
        }

        OfAllNodes(install => install.Warnings).ForEach(WriteWarning);

        // A script may move a repository on purpose. A warning would end it if it stops at warnings.
        OfAllNodes(install => install.Moves).ForEach(move => Say(move));
        var nodes = prepared.Where(one => one.Install is { } install && (Force || !install.LosesKeptBackups));
        if (!await RecordRetentionAsync(nodes.Select(one => one.Install!.Node), _ => true, Force, cancellation))
        {
            return;
        }

        foreach (var one in prepared)
        {
            try
            {
                await InstallAsync(one.Install ?? throw one.Failure!, cancellation);
            }
            catch (DrException failure) when (failure.Node is not null)
            {
                WriteFailure(failure);
            }
        }

        List<string> OfAllNodes(Func<InstallPgBackRestConfiguration, IEnumerable<string>> texts) =>
        [
            .. NameList.Merge(
                from install in prepared.Select(one => one.Install).OfType<InstallPgBackRestConfiguration>()
                from text in texts(install)
                select ((string?)install.Node.Name, text)),
        ];
    }

    private async Task InstallAsync(InstallPgBackRestConfiguration install, CancellationToken cancellation)
    {
        var node = install.Node;
        if (install.IsRight)
        {
            WriteObject(install.Unchanged());
            return;
        }

        var difference = string.Concat(install.Difference.Select(line => $"\n  {line}"));
        if (AskToChange($"{node.Name}:{install.Path}", $"Write pgBackRest's configuration{difference}\n") is { } permit)
        {
            var result = await install.RunAsync(permit, Force, Timeout, cancellation);
            foreach (var number in result.Empty.Where(_withoutStanza.Add))
            {
                SayLast($"Repository {number} has no stanza, so archiving to it fails. If it is new, run "
                    + "Initialize-PgBackRestStanza. Otherwise correct its path in the topology, and install again.");
            }

            SayArchiveIsOutdated();
            WriteObject(result);
        }
    }
}
