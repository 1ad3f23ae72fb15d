using ZabbixDR.Engine.Backups;
using ZabbixDR.Engine.Backups.Keeping;
using ZabbixDR.Engine.PgBackRest;

namespace ZabbixDR.Pipeline.Cmdlets;

/// <summary>A cmdlet that changes the protection of the backup sets that are named or piped.</summary>
public abstract class BackupMarkCmdlet : DeploymentCmdlet
{
    private readonly List<PgBackRestBackup> _piped = [];

    /// <summary>Labels of the backup sets, such as 20260314-024512F.</summary>
    [Parameter(Mandatory = true, Position = 0, ParameterSetName = "Label")]
    [ArgumentCompleter(typeof(SeenCompleter<PgBackRestBackup>))]
    [Form(TextForm.BackupLabel)]
    public string[] Label { get; set; } = [];

    /// <summary>Backup sets from Get-PgBackRestBackup or Invoke-PgBackRestBackup.</summary>
    [Parameter(Mandatory = true, ParameterSetName = "Piped", ValueFromPipeline = true)]
    [ValidateNotNullOrEmpty]
    [Deserialized(typeof(PgBackRestBackup))]
    public PgBackRestBackup[] InputObject { get; set; } = [];

    /// <summary>Number of the repository, 1 to 256. Needed if several repositories contain the label.</summary>
    [Parameter(ParameterSetName = "Label")]
    [ValidateRange(1, 256)]
    public int? Repository { get; set; }

    /// <summary>Maximum time for one pgBackRest command, such as 30s; up to 49d. Default: 1 minute.</summary>
    [Parameter]
    [Duration(IsLimit = true)]
    public TimeSpan Timeout { get; set; } = PgBackRestClient.DefaultTimeLimit;

    /// <inheritdoc/>
    protected sealed override Task ProcessAsync(CancellationToken cancellation)
    {
        _piped.AddRange(InputObject);
        return Task.CompletedTask;
    }

    /// <inheritdoc/>
    protected override async Task EndAsync(CancellationToken cancellation)
    {
        var stanza = Deployment.PgBackRest.Stanza;
        foreach (var set in _piped.Where(set => set.Stanza != stanza))
        {
            WriteFailure(ExpireBackups.StanzaDiffers(set, stanza, "Changing the mark of"));
        }

        var chosen = _piped.Where(set => set.Stanza == stanza).Select(set => (set.Label, (int?)set.Repository))
            .Concat(Label.Select(label => (label, Repository)));
        foreach (var (label, repository) in chosen.Distinct())
        {
            try
            {
                await HandleAsync(label, repository, cancellation);
            }
            catch (DrException failure)
                when (failure.Kind is not (DrErrorKind.Precondition or DrErrorKind.InvalidInput))
            {
                WriteFailure(failure);
            }
        }
    }

    /// <summary>Finds one set, and changes it.</summary>
    protected virtual async Task HandleAsync(string label, int? repository, CancellationToken cancellation) =>
        await ChangeAsync(
            await ProtectBackup.FindAsync(Deployment, label, repository, Timeout, cancellation), cancellation);

    /// <summary>Changes one set.</summary>
    protected abstract Task ChangeAsync(ProtectBackup change, CancellationToken cancellation);
}
