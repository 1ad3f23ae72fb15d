using ZabbixDR.Engine.Etcd.Transport;

namespace ZabbixDR.Engine.Etcd.Members;

/// <summary>Adds a node as a learner, and promotes it to a voter once it has caught up.</summary>
public sealed class EtcdAddition
{
    private readonly EtcdTarget _voice;
    private readonly Func<EtcdConnection, CancellationToken, Task<EtcdMemberList>> _list;

    internal EtcdAddition(
        string node,
        Uri peerUrl,
        bool isLearner,
        EtcdTarget voice,
        Func<EtcdConnection, CancellationToken, Task<EtcdMemberList>> list)
    {
        Node = node;
        PeerUrl = peerUrl;
        IsLearner = isLearner;
        _voice = voice;
        _list = list;
    }

    public string Node { get; }

    /// <summary>The URL at which the other members reach it.</summary>
    public Uri PeerUrl { get; }

    /// <summary>True where it is a learner already, and only has to be promoted.</summary>
    public bool IsLearner { get; }

    /// <summary>A note for the user after the promotion; null for none.</summary>
    public string? Note { get; internal init; }

    /// <summary>Adds the node as a learner, unless it is one already.</summary>
    /// <returns>The learner. It has no name until it starts.</returns>
    /// <exception cref="DrException">
    /// <c>EtcdMembersUnsettled</c>, and those of a connection to the member that is asked.
    /// </exception>
    public async Task<EtcdMember> AddAsync(ChangePermit permit, CancellationToken cancellation)
    {
        ArgumentNullException.ThrowIfNull(permit);
        using var connection = await ConnectAsync(cancellation).ConfigureAwait(false);
        if (!IsLearner)
        {
            // etcd writes URLs without the trailing slash that Uri adds.
            var url = PeerUrl.GetLeftPart(UriPartial.Authority);
            await EtcdPatience.WhileUnsettledAsync(() => connection.AddLearnerAsync(url, cancellation), cancellation)
                .ConfigureAwait(false);
            permit.NoteChange();
        }

        return await FindAsync(connection, cancellation).ConfigureAwait(false);
    }

    /// <summary>Waits until the learner has started and caught up, and promotes it.</summary>
    /// <param name="limit">
    /// The longest wait. The time needed grows with the data, and includes the start of etcd on the node.
    /// </param>
    /// <param name="progress">Receives what the promotion waits for.</param>
    /// <param name="cancellation">Ends the wait; the node stays a learner.</param>
    /// <returns>The voter.</returns>
    /// <exception cref="DrException">
    /// <c>EtcdLearnerBehind</c>, and those of a connection to the member that is asked.
    /// </exception>
    public async Task<EtcdMember> PromoteAsync(
        ChangePermit permit,
        EtcdMember learner,
        TimeSpan limit,
        IProgress<OperationProgress> progress,
        CancellationToken cancellation)
    {
        ArgumentNullException.ThrowIfNull(permit);
        using var connection = await ConnectAsync(cancellation).ConfigureAwait(false);
        await EtcdPatience.WhileBehindAsync(
            limit,
            () => connection.PromoteAsync(EtcdRemoval.IdOf(learner), cancellation),
            () => ReportAsync(connection, progress, cancellation),
            cancellation).ConfigureAwait(false);
        return await FindAsync(connection, cancellation).ConfigureAwait(false);
    }

    private async Task ReportAsync(
        EtcdConnection connection, IProgress<OperationProgress> progress, CancellationToken cancellation)
    {
        var learner = await FindAsync(connection, cancellation).ConfigureAwait(false);
        var state = learner.IsStarted ? $"{Node} is catching up" : $"Waiting for etcd to start on {Node}";
        progress.Report(new OperationProgress(state));
    }

    private async Task<EtcdMember> FindAsync(EtcdConnection connection, CancellationToken cancellation) =>
        (await _list(connection, cancellation).ConfigureAwait(false)).Find(Node)
        ?? throw EtcdErrors.EtcdMemberGone(_voice, Node);

    private async Task<EtcdConnection> ConnectAsync(CancellationToken cancellation)
    {
        var connection = await EtcdConnection.ToAsync(_voice, cancellation).ConfigureAwait(false);
        try
        {
            await connection.LogInAsync(cancellation).ConfigureAwait(false);
            return connection;
        }
        catch
        {
            connection.Dispose();
            throw;
        }
    }
}
