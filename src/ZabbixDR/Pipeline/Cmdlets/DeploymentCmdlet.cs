using System.Collections;
using System.Runtime.CompilerServices;
using ZabbixDR.Engine.Backups.Keeping;
using ZabbixDR.Engine.Deployment;
using ZabbixDR.Engine.Nodes;
using ZabbixDR.Sessions;

namespace ZabbixDR.Pipeline.Cmdlets;

/// <summary>A cmdlet that works on a deployment: the one of the session, or the one in <c>-Topology</c>.</summary>
public abstract partial class DeploymentCmdlet : AsyncCmdlet
{
    private DeploymentSession? _own;
    private DeploymentSession? _connected;
    private bool _isArchiveOutdated;

    /// <summary>
    /// Path of a topology file, or what Connect-DrDeployment or Get-DrTopology returned. Default: the deployment of
    /// Connect-DrDeployment.
    /// </summary>
    [Parameter]
    [TargetName(TargetKind.Topology)]
    [ValidateNotNullOrEmpty]
    public virtual string? Topology { get; set; }

    /// <summary>The deployment.</summary>
    /// <exception cref="DrException">
    /// <c>NotConnected</c>, <c>ClusterRequired</c>, and those of reading the topology.
    /// </exception>
    protected DeploymentSession Deployment
    {
        get
        {
            var deployment = Session;
            if (GetType().IsDefined(typeof(NeedsClusterAttribute), inherit: true))
            {
                deployment.RequireCluster();
            }

            return deployment;
        }
    }

    private DeploymentSession Session => Topology is null
        ? _connected = DeploymentStore.Current ?? throw NotConnected()
        : _own ??= DeploymentSession.Open(FileSystemPath(Topology), Login.With(null, acceptNewHostKey: false));

    /// <summary>The value of a parameter if the user has given it; else the value of the topology.</summary>
    private protected T GivenOr<T>(
        T parameter, T ofTopology, [CallerArgumentExpression(nameof(parameter))] string name = "") =>
        MyInvocation.BoundParameters.ContainsKey(name) ? parameter : ofTopology;

    /// <summary>Writes a result, and remembers its name for completion.</summary>
    /// <param name="enumerateCollection">True to write the items of a collection one by one.</param>
    protected new void WriteObject(object? result, bool enumerateCollection = false)
    {
        foreach (var one in enumerateCollection && result is IEnumerable several ? several : new[] { result })
        {
            SeenNames.Add(Deployment.Topology, one);
        }

        base.WriteObject(result, enumerateCollection);
    }

    /// <summary>
    /// Writes results while the command still works. It is null unless the command was typed without a pipeline: a
    /// later command, also one behind a function, could start a restore meanwhile.
    /// </summary>
    private protected IProgress<T>? EarlyOutput<T>(Action<T> write) =>
        MyInvocation is { CommandOrigin: CommandOrigin.Runspace, PipelineLength: 1 } ? new Progress<T>(write) : null;

    /// <summary>
    /// Says once that a rebuild would undo this command's change. It is no warning, because that would end a script
    /// that stops at warnings between two nodes.
    /// </summary>
    private protected void SayArchiveIsOutdated(
        string advice = "Run Backup-DrConfiguration once all hosts work with it.")
    {
        if (!_isArchiveOutdated && Deployment.Configuration.HasAny())
        {
            _isArchiveOutdated = true;
            SayLast($"The configuration archive does not include this change. {advice}");
        }
    }

    /// <summary>Updates the nodes' record of kept backups. A node that is down gets it from a later command.</summary>
    private protected async Task RecordKeptSetsAsync(
        PgBackRestBackup? marked, ChangePermit permit, CancellationToken cancellation)
    {
        foreach (var failure in await RecordKeptSets.RunAsync(Deployment, marked, permit, cancellation))
        {
            SayLast($"The record of kept backups was not updated everywhere. {failure.Message}");
        }
    }

    /// <inheritdoc/>
    protected sealed override IEnumerable<string> Notices() =>
        (Topology is null ? DeploymentStore.Current : _own)?.Notices.Take() ?? [];

    /// <inheritdoc/>
    protected override async Task CleanAsync()
    {
        // The next cmdlet must see a changed login or sudo rule, and no shell of root's may stay open until then.
        _connected?.Nodes.CloseShells();
        if ((_own ?? _connected) is { Topology.Postgres: not null } used)
        {
            await used.Postgres.CloseIdleAsync();
        }

        if (_own is not null)
        {
            await _own.DisposeAsync();
        }
    }

    /// <error>The session is not connected to a deployment, and -Topology is missing.</error>
    private static DrException NotConnected() => DrException.Of(
        DrErrorKind.Precondition,
        null,
        "Finding the deployment",
        "this session is not connected to a deployment",
        "Run Connect-DrDeployment with the topology file first, or give -Topology.");
}
