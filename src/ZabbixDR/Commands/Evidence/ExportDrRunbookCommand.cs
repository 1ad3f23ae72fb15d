using ZabbixDR.Engine.Evidence.Runbook;

namespace ZabbixDR.Commands.Evidence;

/// <summary>Writes a printable runbook for this deployment, for somebody who does not have the module.</summary>
/// <remarks>
/// <para>Each disaster has a numbered section: the manual procedure from the documentation, with the hosts, paths and
/// units of this deployment. Each command fits on paper, and says on which host to type it and what to expect. For
/// values that change, such as the primary or the newest backup, the runbook has a command to look them up.</para>
/// <para>It reads the settings of the services, and changes nothing on the nodes. If a node cannot be read, its
/// commands are missing. A warning and the first page then say so.</para>
/// <para>It writes Markdown pages, and runbook.html with all of them, which prints well. Secrets are not included, only
/// the places where they are stored. Regenerate the runbook after changes to the deployment, and keep a printed copy
/// away from the hosts.</para>
/// </remarks>
/// <example>
/// <code>Export-DrRunbook ./runbook</code>
/// <para>Writes the runbook. Open runbook.html in a browser to print it.</para>
/// </example>
/// <example>
/// <code>Export-DrRunbook /srv/share/runbook -Force</code>
/// <para>Replaces an older runbook.</para>
/// </example>
/// <seealso cref="Runs.NewDrPlanCommand"/>
/// <seealso cref="Status.InvokeDrDrillCommand"/>
/// <seealso href="about_ZabbixDR_Recovery"/>
[Cmdlet(VerbsData.Export, "DrRunbook", SupportsShouldProcess = true, ConfirmImpact = ConfirmImpact.Low)]
[OutputType(typeof(FileInfo))]
public sealed class ExportDrRunbookCommand : DeploymentCmdlet
{
    /// <summary>Directory for the files. It is created if it does not exist.</summary>
    [Parameter(Mandatory = true, Position = 0)]
    [Alias("Path")]
    [ValidateNotNullOrEmpty]
    public string Directory { get; set; } = "";

    /// <summary>Replaces an existing runbook.</summary>
    [Parameter]
    public SwitchParameter Force { get; set; }

    /// <inheritdoc/>
    protected override async Task EndAsync(CancellationToken cancellation)
    {
        var directory = FileSystemPath(Directory);
        if (!Ask(() => ShouldProcess(directory, "Write runbook")))
        {
            return;
        }

        using var progress = Progress("Reading the settings of the nodes");
        var (files, gaps) = await ExportRunbook.RunAsync(Deployment, directory, Force, cancellation);
        foreach (var gap in gaps)
        {
            WriteWarning(gap);
        }

        WriteObject(files, enumerateCollection: true);
    }
}
