using ZabbixDR.Engine.Recovery.PointInTime;
using ZabbixDR.Engine.Recovery.Targets;

namespace ZabbixDR.Commands.Recovery;

/// <summary>Copies history and trends from the data that a recovery kept into the database in use.</summary>
/// <remarks>
/// <para>A point-in-time recovery also undoes the values that Zabbix stored after the target. They are still in the
/// kept data, DATADIRECTORY.before-RUN. This command opens that directory read-only, and adds the values that are
/// missing. Restore-PgPointInTime does the same as its last step. Events, problems and alerts are not copied.</para>
/// <para>Items are paired by host, key and type of information, never by their id. Unpaired in the result lists the
/// items whose values were not copied. If you create or rename such an item, run the command again.</para>
/// <para>Zabbix and PostgreSQL keep running. You can interrupt the command and repeat it: no value is written twice.
/// Native partitions that were created after the target are re-created.</para>
/// <para>If the missing values do not fit on the disks of the primary or of a standby, the command refuses and reports
/// the sizes (DiskSpaceMissing). It also stops while it writes, if disk space runs low or the archiver does not keep up
/// (ArchiverTooSlow).</para>
/// <para>If anything was written, the active Zabbix server is restarted at the end, and a standby may take over.
/// Otherwise its triggers would not see the values. The trends are filled in from the history at that point.</para>
/// <para>The kept data must be on the primary's node (KeptDataNotOnPrimary), and the recovery that kept it must have
/// ended.</para>
/// </remarks>
/// <example>
/// <code>Restore-ZabbixHistory</code>
/// <para>Copies the values from the kept data. If several recoveries have kept data, the error lists them.</para>
/// </example>
/// <example>
/// <code>Get-PgKeptData | Restore-ZabbixHistory</code>
/// <para>Copies the values from all kept data, and prompts before each directory.</para>
/// </example>
/// <example>
/// <code>Get-PgKeptData | Restore-ZabbixHistory -ExcludeItem '/*/net.if.in[*]', '/db01/*'</code>
/// <para>Leaves out items whose values are wrong, for example because the mistake was a wrong multiplier.</para>
/// </example>
/// <example>
/// <code>(Get-PgKeptData | Restore-ZabbixHistory).Unpaired</code>
/// <para>Lists the items that could not be paired.</para>
/// </example>
/// <seealso cref="GetPgKeptDataCommand"/>
/// <seealso cref="RestorePgPointInTimeCommand"/>
/// <seealso cref="RemovePgKeptDataCommand"/>
[Cmdlet(VerbsData.Restore, "ZabbixHistory", SupportsShouldProcess = true, ConfirmImpact = ConfirmImpact.High)]
[OutputType(typeof(ZabbixHistoryRestore))]
public sealed class RestoreZabbixHistoryCommand : DeploymentCmdlet
{
    private const string Title = "Copy history";

    private IReadOnlyList<PgKeptData>? _kept;

    /// <summary>Directory from Get-PgKeptData, or as NODE:PATH. Default: the only one that a recovery kept.</summary>
    [Parameter(Position = 0, ValueFromPipeline = true)]
    [ArgumentCompleter(typeof(SeenCompleter<PgKeptData>))]
    [ValidateNotNull]
    [Deserialized(typeof(PgKeptData))]
    public PgKeptData? InputObject { get; set; }

    /// <summary>Result of Restore-PgPointInTime. It identifies the data that this recovery kept.</summary>
    [Parameter(ValueFromPipeline = true)]
    [ValidateNotNull]
    [Deserialized(typeof(PgPointInTimeRestore))]
    public PgPointInTimeRestore? Recovery { get; set; }

    /// <summary>
    /// Items to leave out, as /HOST/KEY. An asterisk matches any text. If a pattern matches no item of the kept data,
    /// nothing is written.
    /// </summary>
    [Parameter]
    [ValidateNotNullOrEmpty]
    [Form(TextForm.ZabbixItem)]
    public string[] ExcludeItem { get; set; } = [];

    /// <summary>
    /// Time of the earliest value. Default: a day before the recovery's target, because proxies deliver values late.
    /// If a backlog began earlier, it is followed for up to 30 days.
    /// </summary>
    [Parameter]
    [Moment]
    [ValidateNotNullOrEmpty]
    public string? After { get; set; }

    /// <summary>Time zone of a time without an offset, such as Europe/Berlin.</summary>
    [Parameter]
    [ArgumentCompleter(typeof(TimeZoneCompleter))]
    [ValidateNotNullOrEmpty]
    public string? TimeZone { get; set; }

    /// <summary>
    /// Does not restart Zabbix. Triggers then see the values only after the next restart, and the trends of the last
    /// two hours may lack some until the command runs again.
    /// </summary>
    [Parameter]
    public SwitchParameter NoRestart { get; set; }

    /// <inheritdoc/>
    protected override async Task ProcessAsync(CancellationToken cancellation)
    {
        DateTimeOffset? after = After is null ? null : TargetTime.Parse(After, TimeZone);
        _kept ??= (await KeptPgData.ListAsync(Deployment, Deployment.Nodes.All, cancellation)).Kept;
        var asked = InputObject ?? RestoreHistory.Only(
            _kept.Where(one => Recovery is null || (one.Node, one.Path) == (Recovery.Node, Recovery.KeptData)));
        var data = _kept.FirstOrDefault(one => one.Node == asked.Node && one.Path == asked.Path)
            ?? throw KeptPgData.KeptDataUnknown(asked.Node, asked.Path);
        var restore = await RestoreHistory.PrepareAsync(Deployment, data, after, ExcludeItem, !NoRestart, cancellation);
        if (AskToChange(restore.Question) is { } permit)
        {
            using var progress = Progress(Title);
            WriteObject(await restore.RunAsync(permit, Messages(progress), cancellation));
        }
    }
}
