using ZabbixDR.Engine.Nodes;
using ZabbixDR.Engine.Recovery.Copy;
using ZabbixDR.Engine.Recovery.ZabbixUndo;

namespace ZabbixDR.Commands.Recovery;

/// <summary>A cmdlet that undoes transactions of Zabbix from a copy of the database.</summary>
public abstract class ZabbixUndoCmdlet : DeploymentCmdlet, ICopyParameters
{
    private bool _holdsUpZabbix;

    /// <summary>Brings back only the configuration. Values that Zabbix has deleted stay deleted.</summary>
    [Parameter]
    public SwitchParameter SkipValues { get; set; }

    /// <summary>
    /// Leaves the configuration as it is, and adds only the missing values of the items that the transactions deleted
    /// or changed. Use it after -SkipValues, or after an interruption.
    /// </summary>
    [Parameter]
    public SwitchParameter ValuesOnly { get; set; }

    /// <summary>
    /// Makes the copy, writes nothing, and returns what would change: each field with its current value and the one
    /// that would come back, and the conflicts. Secrets are masked. Like a drill, it asks for confirmation only with
    /// -Confirm, or if $ConfirmPreference is Medium or Low. It also asks if the change has 2,000 objects or more,
    /// because Zabbix's writes to the configuration then wait for seconds.
    /// </summary>
    [Parameter]
    public SwitchParameter Preview { get; set; }

    /// <summary>
    /// Renames a new host that has the technical name of one that comes back, as after autoregistration. It becomes
    /// NAME-new-ID in the same transaction, and keeps its items and values.
    /// </summary>
    [Parameter]
    public SwitchParameter RenameNewHost { get; set; }

    /// <summary>Label of the backup set for the copy. Default: the last one before the transaction.</summary>
    [Parameter, ArgumentCompleter(typeof(SeenCompleter<PgBackRestBackup>)), Form(TextForm.BackupLabel)]
    public string? BackupSet { get; set; }

    /// <summary>Number of the repository. Default: the one that reaches furthest.</summary>
    [Parameter, ValidateRange(1, 256)]
    public int? Repository { get; set; }

    /// <summary>Restores all tables into the copy. Default: the large ones that are not read are left out.</summary>
    [Parameter]
    public SwitchParameter FullCopy { get; set; }

    /// <summary>
    /// Node on which the copy is made. Default: the first suitable one: scratch nodes, then standbys, then the primary.
    /// </summary>
    [Parameter, ArgumentCompleter(typeof(NodeCompleter)), ValidateNotNullOrEmpty]
    public string? Node { get; set; }

    /// <summary>
    /// Directory on the node in which the copy is made. Default: the parent of PostgreSQL's data directory.
    /// </summary>
    [Parameter, Form(TextForm.PlainPath)]
    public string? Directory { get; set; }

    /// <summary>
    /// Number of processes for the restore of the copy, and for pg_amcheck in a drill, 1 to 999. Default: 1.
    /// </summary>
    [Parameter, ValidateRange(1, 999)]
    public int Processes { get; set; } = 1;

    /// <summary>
    /// Time after which a copy is stopped and removed, counted from its start, such as 12h; up to 49d. Larger databases
    /// and more WAL need more time. Default: 24 hours.
    /// </summary>
    [Parameter, Duration(IsLimit = true)]
    public TimeSpan Timeout { get; set; } = CopyRequest.DefaultTimeLimit;

    /// <summary>Short for -Verbose.</summary>
    [Parameter(DontShow = true)]
    public SwitchParameter V { get; set => field = ShortVerbose.Set(this, value); }

    internal override ConfirmImpact? LowerImpact => Preview && !_holdsUpZabbix ? ConfirmImpact.Medium : null;

    private protected UndoOptions Options() => new(
        ICopyParameters.Apply(this, new CopyRequest { IsFull = FullCopy, Set = BackupSet, Repository = Repository }))
    {
        SkipsValues = SkipValues,
        IsPreview = Preview,
        IsValuesOnly = ValuesOnly,
        RenamesNewHost = RenameNewHost,
    };

    /// <summary>The question before an undo. It also decides whether a preview asks.</summary>
    private protected UserQuestion QuestionOf<T>(ZabbixUndo<T> undo)
    {
        _holdsUpZabbix = undo.HoldsUpZabbix;
        return undo.Question;
    }

    private protected async Task UndoAsync<T>(
        ZabbixUndo<T> undo, ChangePermit permit, string activity, CancellationToken cancellation)
    {
        using var progress = Progress(activity);
        var operation = new Operation(permit, progress, Messages());
        if (Preview)
        {
            WriteObject(await undo.PreviewAsync(operation, cancellation), enumerateCollection: true);
            return;
        }

        var hasValuesLeft = await undo.RestoreConfigurationAsync(operation, cancellation);
        permit.NoteChange();
        if (hasValuesLeft)
        {
            Say("The configuration is back. The missing values are restored next. If you interrupt that, "
                + "repeat the command later with -ValuesOnly.");
        }

        DrException? failure;
        try
        {
            failure = await undo.RestoreValuesAsync(operation, cancellation);
        }
        catch (DrException) when (undo.HasAddedValues)
        {
            // The committed values stay, so the results count them before the error ends the command.
            WriteObject(undo.Results.ToList(), enumerateCollection: true);
            throw;
        }

        WriteObject(undo.Results.ToList(), enumerateCollection: true);
        if (undo.HasAddedValues)
        {
            Say((failure is null ? "Graphs show the restored values now." : "Only a part of the values is back.")
                + " Triggers and calculated items read the server's value cache. "
                + "If they need these values, restart the active Zabbix server.");
        }
        else if (undo.WhyNothing is { } why)
        {
            Say(why);
        }

        WriteFailuresLast(failure is null ? [] : [failure]);
    }
}
