using System.Collections;
using System.Text.Json.Nodes;
using ZabbixDR.Engine.Cluster;

namespace ZabbixDR.Commands.Cluster;

/// <summary>Changes Patroni's dynamic configuration for the whole cluster.</summary>
/// <remarks>
/// <para>It writes only what differs, in one call of the REST API, and reads it back. -WhatIf shows each difference. If
/// nothing differs, it writes nothing. Settings that you do not name stay as they are.</para>
/// <para>It refuses values that Patroni would silently change (PatroniConfigurationUnfit): a ttl shorter than loop_wait
/// + 2 × retry_timeout, values below Patroni's minimum, and parameters that belong to each node. It also refuses while
/// a recovery run holds the node (RunHoldsNode).</para>
/// <para>Some parameters need a restart. The result's Pending property lists the members that need one.
/// Restart-PatroniMember -Pending restarts them.</para>
/// </remarks>
/// <example>
/// <code>Set-PatroniConfiguration -FailsafeMode</code>
/// <para>Lets the primary continue if only etcd is lost.</para>
/// </example>
/// <example>
/// <code>Set-PatroniConfiguration -Parameter @{ archive_timeout = 60; work_mem = $null } -WhatIf</code>
/// <para>Shows what would change if you set one PostgreSQL parameter and remove another.</para>
/// </example>
/// <seealso cref="GetPatroniConfigurationCommand"/>
/// <seealso cref="RestartPatroniMemberCommand"/>
[Cmdlet(VerbsCommon.Set, "PatroniConfiguration", SupportsShouldProcess = true, ConfirmImpact = ConfirmImpact.Medium)]
[OutputType(typeof(PatroniConfiguration))]
[NeedsCluster]
public sealed class SetPatroniConfigurationCommand : PatroniClusterCmdlet
{
    /// <summary>Time after which the leader lock expires if it is not renewed, such as 30s.</summary>
    [Parameter]
    [Duration]
    public TimeSpan Ttl { get; set; }

    /// <summary>Interval between two checks of the DCS by a member, such as 10s.</summary>
    [Parameter]
    [Duration]
    public TimeSpan LoopWait { get; set; }

    /// <summary>Maximum time to retry an operation on the DCS or PostgreSQL, such as 10s.</summary>
    [Parameter]
    [Duration]
    public TimeSpan RetryTimeout { get; set; }

    /// <summary>Maximum lag, in bytes, of an asynchronous standby that may be promoted.</summary>
    [Parameter]
    public long MaximumLagOnFailover { get; set; }

    /// <summary>Whether a commit waits for a standby. Quorum needs Patroni 4.</summary>
    [Parameter]
    public PatroniSynchronousMode SynchronousMode { get; set; }

    /// <summary>
    /// Accepts no commit while there is no synchronous standby. To turn it off: -SynchronousModeStrict:$false.
    /// </summary>
    [Parameter]
    public SwitchParameter SynchronousModeStrict { get; set; }

    /// <summary>Number of synchronous standbys.</summary>
    [Parameter]
    public int SynchronousNodeCount { get; set; }

    /// <summary>
    /// Lets the primary continue without the DCS while it reaches all members. To turn it off: -FailsafeMode:$false.
    /// </summary>
    [Parameter]
    public SwitchParameter FailsafeMode { get; set; }

    /// <summary>PostgreSQL parameters by name. $null removes a parameter.</summary>
    [Parameter]
    [ValidateNotNull]
    public Hashtable Parameter { get; set; } = [];

    /// <summary>
    /// Other settings, in the structure of the configuration: @{ postgresql = @{ use_slots = $true } }. $null removes
    /// one.
    /// </summary>
    [Parameter]
    [ValidateNotNull]
    public Hashtable Setting { get; set; } = [];

    /// <inheritdoc/>
    protected override async Task WorkAsync(CancellationToken cancellation)
    {
        var change = await ConfigurePatroni.PrepareAsync(Deployment, Wished(), cancellation);
        if (change.Changes.Count == 0)
        {
            Say($"Nothing changes: {change.Found.Scope} already has these settings.");
            WriteObject(change.Found);
            return;
        }

        change.Warnings.ToList().ForEach(WriteWarning);
        var action = $"Change Patroni's dynamic configuration: {string.Join("; ", change.Changes)}";
        if (AskToChange(change.Found.Scope, action) is { } permit)
        {
            WriteObject(await change.RunAsync(permit, cancellation));
        }
    }

    private JsonObject Wished()
    {
        var wished = JsonTable.Read(Setting);
        JsonNode mode = SynchronousMode == PatroniSynchronousMode.Quorum
            ? "quorum"
            : SynchronousMode == PatroniSynchronousMode.On;
        (string Name, string Key, JsonNode Value)[] typed =
        [
            (nameof(Ttl), "ttl", Ttl.TotalSeconds),
            (nameof(LoopWait), "loop_wait", LoopWait.TotalSeconds),
            (nameof(RetryTimeout), "retry_timeout", RetryTimeout.TotalSeconds),
            (nameof(MaximumLagOnFailover), "maximum_lag_on_failover", MaximumLagOnFailover),
            (nameof(SynchronousMode), "synchronous_mode", mode),
            (nameof(SynchronousModeStrict), "synchronous_mode_strict", SynchronousModeStrict.IsPresent),
            (nameof(SynchronousNodeCount), "synchronous_node_count", SynchronousNodeCount),
            (nameof(FailsafeMode), "failsafe_mode", FailsafeMode.IsPresent),
        ];
        foreach (var (_, key, value) in typed.Where(one => MyInvocation.BoundParameters.ContainsKey(one.Name)))
        {
            wished[key] = value;
        }

        if (Parameter.Count > 0)
        {
            var postgres = wished["postgresql"] as JsonObject ?? [];
            wished["postgresql"] = postgres;
            postgres["parameters"] = JsonTable.Parameters(Parameter);
        }

        return wished;
    }
}
