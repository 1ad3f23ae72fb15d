using ZabbixDR.Engine.Recovery.Steps.Postgres;

namespace ZabbixDR.Engine.Recovery.PointInTime.Steps;

/// <summary>Gives the roles of the recovered database their passwords from before the recovery.</summary>
internal sealed record CarryPasswordsOver : StandaloneServerStep
{
    private static readonly TimeSpan s_limit = TimeSpan.FromMinutes(5);
    private StepState? _done;

    public static CarryPasswordsOver Plan(ServerToRecover server, StandaloneServer standalone) => new()
    {
        Id = $"passwords-{server.Node.Name}",
        Node = server.Node.Name,
        What = "Restore the current passwords of the database roles",
        Why = "Zabbix and other services log in with the current passwords. The recovered database has older ones.",
        Commands = ["(psql, where a password differs) ALTER ROLE … PASSWORD …"],
        Idempotent = true,
        Proof = $"{SavePasswords.FileOf(server.Run)} is gone. It is deleted last.",
        Undo = "ALTER ROLE … PASSWORD … sets another password.",
        TimeLimit = s_limit,
        Server = standalone,
    };

    private string File => SavePasswords.FileOf(Server.Run);

    public override async Task<StepState> LookAsync(CancellationToken cancellation)
    {
        if (_done is not null)
        {
            return _done;
        }

        return await NodeFiles.StatAsync(Seen, File, cancellation).ConfigureAwait(false) is null
            ? StepState.Done("the roles have their passwords from before the recovery")
            : StepState.NotDone("the roles have the passwords of the target time");
    }

    public override async Task DoAsync(IProgress<OperationMessage>? messages, CancellationToken cancellation)
    {
        var reading = NodeFiles.ReadTextAsync(Seen, File, cancellation);
        await Task.WhenAll(EnsureAsync(cancellation), reading).ConfigureAwait(false);
        var before = await reading.ConfigureAwait(false) ?? "";
        var recovered = await Server.AskAsync(
            Changed, Psql.MaintenanceDatabase, s_limit, cancellation, RolePasswords.Query).ConfigureAwait(false);
        var difference = RolePasswords.Compare(before.Split('\n'), recovered.Split('\n'));
        if (difference.Changed.Count > 0)
        {
            await Psql.OnCluster(Server.Reached).WithScript("the statements that set passwords", difference.Statements)
                .RunAsync(Changed, cancellation).ConfigureAwait(false);
        }

        Warn(difference.Missing, "created after the target, and now missing. Re-create them if a service needs them.");
        Warn(difference.Returned, "dropped after the target, and now back. Drop them again if they must not be used.");
        await Changed.RunAsync(AsOwner.Remove(File), cancellation).ConfigureAwait(false);
        var changed = string.Join(", ", difference.Changed);
        _done = StepState.Done(changed.Length == 0 ? "no password differs" : $"passwords restored for {changed}");

        void Warn(IReadOnlyList<string> roles, string what)
        {
            if (roles.Count > 0)
            {
                var text = $"Database roles {string.Join(", ", roles)}: {what}";
                messages?.Report(new OperationMessage(IsWarning: true, text));
            }
        }
    }
}
