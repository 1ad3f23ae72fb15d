using ZabbixDR.Engine.Etcd.Transport;

namespace ZabbixDR.Engine.Etcd.Members;

/// <summary>The removal of one member, after the check that it is possible.</summary>
public sealed class EtcdRemoval
{
    private readonly EtcdTarget _voice;

    internal EtcdRemoval(EtcdMember member, bool isHealthy, EtcdTarget voice)
    {
        Member = member;
        IsHealthy = isHealthy;
        _voice = voice;
    }

    public EtcdMember Member { get; }

    /// <summary>True where the member is healthy: the user may have meant another one.</summary>
    public bool IsHealthy { get; }

    /// <summary>The member's name and id, for questions to the user.</summary>
    public string Text => $"{QuorumRules.Show(Member)} ({Member.Id}{(Member.IsLearner ? ", a learner" : "")})";

    /// <summary>Removes the member. Its process then ends by itself; its data directory stays.</summary>
    /// <exception cref="DrException">Those of a connection to the member that is asked.</exception>
    public async Task RunAsync(ChangePermit permit, CancellationToken cancellation)
    {
        ArgumentNullException.ThrowIfNull(permit);
        using var connection = await EtcdConnection.ToAsync(_voice, cancellation).ConfigureAwait(false);
        await connection.LogInAsync(cancellation).ConfigureAwait(false);
        await EtcdPatience.WhileUnsettledAsync(() => connection.RemoveAsync(IdOf(Member), cancellation), cancellation)
            .ConfigureAwait(false);
        permit.NoteChange();
    }

    /// <summary>The id in the format of etcd's API.</summary>
    internal static ulong IdOf(EtcdMember member) =>
        ulong.Parse(member.Id, NumberStyles.HexNumber, CultureInfo.InvariantCulture);
}
