namespace ZabbixDR.Engine.Nodes.Ssh;

/// <summary>
/// Limits the logins to a host that refuses them. Since OpenSSH 9.8, sshd adds 5 s to the penalty of an address for
/// each refused login, and drops all its connections once that exceeds 15 s (PerSourcePenalties). One cmdlet with a
/// wrong key would lock the management host out. So after two refusals, there is one login in 5 s.
/// </summary>
internal sealed class LoginPenalty
{
    private static readonly TimeSpan s_perRefusal = TimeSpan.FromSeconds(5);
    private readonly object _lock = new();
    private readonly ElapsedTimer _sinceRefusal = new();
    private TimeSpan _atRefusal;
    private DrException? _refusal;

    private TimeSpan Remaining => TimeSpan.FromTicks(Math.Max(0, (_atRefusal - _sinceRefusal.Elapsed).Ticks));

    /// <summary>The last refusal, as long as no login may be tried; otherwise null.</summary>
    public DrException? StandingRefusal
    {
        get
        {
            lock (_lock)
            {
                return Remaining > s_perRefusal ? _refusal : null;
            }
        }
    }

    public void Add(DrException refusal)
    {
        lock (_lock)
        {
            (_atRefusal, _refusal) = (Remaining + s_perRefusal, refusal);
            _sinceRefusal.Restart();
        }
    }
}
