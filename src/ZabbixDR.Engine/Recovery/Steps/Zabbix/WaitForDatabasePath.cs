using ZabbixDR.Engine.Observation;

namespace ZabbixDR.Engine.Recovery.Steps.Zabbix;

/// <summary>
/// Waits until a database answers at Zabbix's DBHost. Zabbix sleeps for 10 s if its first connection fails
/// (ZBX_DB_WAIT_DOWN), and a load balancer needs some of its checks to notice the primary.
/// </summary>
internal sealed record WaitForDatabasePath : NodeStep
{
    private static readonly TimeSpan s_patience = TimeSpan.FromSeconds(10);
    private static readonly TimeSpan s_pause = TimeSpan.FromMilliseconds(300);

    private StepState _look = StepState.NotDone("DBHost was not tried yet");

    public static WaitForDatabasePath Plan(INode node) => new()
    {
        Id = $"wait-database-{node.Name}",
        Node = node.Name,
        What = "Wait until a database answers at Zabbix's DBHost",
        Why = "If Zabbix starts before the load balancer has noticed the primary, it sleeps for 10 s.",
        Commands = ["(TCP) connect to DBHost, without a login"],
        Preparatory = true,
        Idempotent = true,
        Proof = $"None is needed: after {s_patience.TotalSeconds:0} s, Zabbix starts all the same, and keeps trying.",
        Undo = "Nothing to undo: the step only reads.",
        TimeLimit = TimeSpan.FromMinutes(1),
    };

    public override Task<StepState> LookAsync(CancellationToken cancellation) => Task.FromResult(_look);

    public override async Task DoAsync(IProgress<OperationMessage>? messages, CancellationToken cancellation)
    {
        using var deadline = new Deadline(s_patience, cancellation);
        var (result, failure) = await deadline.AskAsync(Node, What, WaitAsync).ConfigureAwait(false);
        _look = StepState.Done(result ?? $"skipped: {failure!.Finding}");
    }

    private async Task<string> WaitAsync(CancellationToken cancellation)
    {
        var file = await Deployment.SettingsOf(Seen, cancellation).ZabbixFileAsync().ConfigureAwait(false);
        if (file?.Databases is not [var address])
        {
            return "DBHost is not a load balancer";
        }

        await Poll.UpTo(s_pause).UntilAsync(
            () => DatabaseProbe.WhySilentAsync(Seen, address, cancellation), why => why is null, cancellation)
            .ConfigureAwait(false);
        return "a database answers";
    }
}
