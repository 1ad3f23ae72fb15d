using ZabbixDR.Engine.Initialization;
using ZabbixDR.Pipeline;
using ZabbixDR.Sessions;

namespace ZabbixDR.Commands.Setup;

/// <summary>Sets up everything that protects a deployment, and takes and verifies its first backups.</summary>
/// <remarks>
/// <para>It creates the keys, adds them and the repository to the topology file, and sets up pgBackRest and WAL
/// archiving. Then it takes a backup of each kind, runs a restore drill, and installs the schedule. It returns the
/// readiness summary, and lists what you must keep off site.</para>
/// <para>It shows the whole plan, and asks once. If WAL archiving is off, the plan includes a restart of PostgreSQL.
/// The keys are random, and are stored in the folder secrets beside the topology file.</para>
/// <para>The archives and an empty repository are encrypted, unless the topology has allowUnencrypted. That repository
/// keeps 4 full backups unless the topology has a retention. A repository in use keeps its backups and its passphrase.
/// Steps that are already done are skipped, so after a failure you can correct the cause and run the command again. A
/// step asks once more before it shortens the retention, or the time that existing backups cover. -Confirm:$false does
/// not answer that: without an answer, the retention stays and the schedule is not installed.</para>
/// </remarks>
/// <example>
/// <code>Initialize-DrDeployment nas:/export/backup -RepositorySite external</code>
/// <para>Mounts an NFS export on the database hosts, at /backup/pgbackrest, and uses it as the repository.</para>
/// </example>
/// <example>
/// <code>
/// Initialize-DrDeployment -RepositorySite external -Repository @{
///     type = 's3'; endpoint = 's3.example.org'; region = 'eu-1'; bucket = 'zabbix'
///     key = 'file:secrets/BACKUP_S3_KEY'; keySecret = 'file:secrets/BACKUP_S3_SECRET'
/// }
/// </code>
/// <para>Uses an existing bucket. The two files hold its login.</para>
/// </example>
/// <example>
/// <code>Initialize-DrDeployment -WhatIf</code>
/// <para>Shows what is missing in a deployment that pgBackRest already backs up.</para>
/// </example>
/// <seealso cref="NewDrTopologyCommand"/>
/// <seealso cref="Checks.TestDrReadinessCommand"/>
/// <seealso cref="Monitoring.InstallDrMonitoringCommand"/>
[Cmdlet(VerbsData.Initialize, "DrDeployment", SupportsShouldProcess = true, ConfirmImpact = ConfirmImpact.High)]
[OutputType(typeof(DrReadinessSummary))]
public sealed class InitializeDrDeploymentCommand : DeploymentCmdlet
{
    private int _steps;

    /// <summary>
    /// Where the backups go: a directory that all database hosts share and postgres can write to, an NFS export as
    /// SERVER:/EXPORT, or a hash table with the keys of pgbackrest.repository. Default: the topology's repository.
    /// </summary>
    [Parameter(Position = 0)]
    [ValidateNotNullOrEmpty]
    public object? Repository { get; set; }

    /// <summary>Site at which that storage is located, or external if it is at none. Default: not known.</summary>
    [Parameter]
    [ValidateNotNullOrEmpty]
    public string? RepositorySite { get; set; }

    /// <summary>
    /// On a cluster, switches over to a standby before the primary is restarted. The primary then stays there.
    /// </summary>
    [Parameter]
    public SwitchParameter Switchover { get; set; }

    /// <summary>
    /// Replaces an archive_command of another tool, whose archive then gets no more WAL. Without it, the command
    /// refuses before it changes anything (OtherArchiverInUse).
    /// </summary>
    [Parameter]
    public SwitchParameter OverwriteArchiveCommand { get; set; }

    /// <inheritdoc/>
    protected override async Task EndAsync(CancellationToken cancellation)
    {
        var given = RepositoryArgument.Read(Repository, RepositorySite);
        var request = new InitializationRequest(given, Switchover, OverwriteArchiveCommand);
        var plan = await PlanInitialization.RunAsync(Deployment, request, cancellation);
        if (plan.IsEmpty)
        {
            Say("Everything is already set up.");
        }
        else if (AskToChange(plan.Describe(), "Do all of this?", "Set up the backups") is { } permit)
        {
            if (plan.Mount is { } mount)
            {
                plan.SaveLocation(permit);
                await ReconnectAsync();
                Run(mount, plan.Steps.Count + 1, cancellation);
                plan = await PlanInitialization.AfterMountAsync(Deployment, request, cancellation);
            }

            plan.Save(permit);
            await ReconnectAsync();
            var total = _steps + plan.Steps.Count;
            foreach (var step in plan.Steps)
            {
                Run(step, total, cancellation);
            }
        }
        else
        {
            return;
        }

        await ReconnectAsync();
        WriteObject(Run(InitializationStep.Readiness).OfType<DrReadinessSummary>().Single());
        Say(plan.Closing);
    }

    private async Task ReconnectAsync()
    {
        if (Topology is null && DeploymentStore.Exchange(Deployment.Reopen()) is { } previous)
        {
            await previous.DisposeAsync();
        }
    }

    private void Run(InitializationStep step, int total, CancellationToken cancellation)
    {
        cancellation.ThrowIfCancellationRequested();
        Say($"Step {++_steps} of {total}: {step.Title}");
        Run(step);
    }

    // Most notices of a step advise what a later step does anyway, so only -Verbose shows them.
    private List<object> Run(InitializationStep step)
    {
        var parameters = step.ParametersFor(FileSystemPath(Topology));
        try
        {
            return NestedCommand.Run(step.Command, parameters, WriteWarning, WriteVerbose);
        }
        catch (RuntimeException failure) when (failure is not PipelineStoppedException)
        {
            throw step.InitializationStopped(failure.ErrorRecord.Exception);
        }
    }
}
