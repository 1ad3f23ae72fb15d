using ZabbixDR.Engine.Recovery.Steps.Postgres;

namespace ZabbixDR.Engine.Recovery.Steps.Passwords;

/// <summary>
/// Without a primary, the current password hashes cannot be saved. After a rotation since the target, the services
/// would be locked out past the point of no return. So their roles get the passwords of their configuration files.
/// </summary>
internal sealed record SetServicePasswords : StandaloneServerStep
{
    private const string Hashes = "SELECT json_object_agg(rolname, rolpassword) FROM pg_authid WHERE rolcanlogin";
    private StepState? _done;

    public required IReadOnlyList<string> PatroniNodes { get; init; }
    public required IReadOnlyList<string> ZabbixNodes { get; init; }

    /// <summary>Whether the database is newer than the files, so that no password is changed.</summary>
    public bool OnlyVerifies { get; init; }

    public static SetServicePasswords Plan(
        INode node, StandaloneServer standalone, IEnumerable<INode> servers, IEnumerable<INode> zabbix)
    {
        return new()
        {
            Id = $"passwords-{node.Name}",
            Node = node.Name,
            What = "Set the role passwords of Zabbix and the other services from their configuration files",
            Why = "The recovered database has the passwords of the target time, and no primary has the current ones.",
            Commands = ["(psql, where a password differs) ALTER ROLE … PASSWORD …"],
            Idempotent = true,
            Proof = "The roles exist, and each password that differs was set or is named in a warning.",
            Undo = "ALTER ROLE … PASSWORD … sets another password.",
            TimeLimit = TimeSpan.FromMinutes(5),
            Server = standalone,
            PatroniNodes = [.. servers.Select(one => one.Name)],
            ZabbixNodes = [.. zabbix.Select(one => one.Name)],
        };
    }

    /// <summary>The step for files from an archive. Their passwords may be retired, and must not come back.</summary>
    public SetServicePasswords WithoutChanges() => this with
    {
        What = "Verify that the files of Zabbix and the other services have the passwords of the restored database",
        Why = "If a password was changed after the configuration archive was made, that service could not log in.",
        Commands = ["(psql) SELECT rolname, rolpassword FROM pg_authid"],
        Proof = "The roles exist, and the passwords for Zabbix and for replication match their hashes.",
        Undo = "Nothing to undo: the step only reads.",
        OnlyVerifies = true,
    };

    public override IEnumerable<string?> OtherNodes() => [.. PatroniNodes, .. ZabbixNodes];

    public override Task<StepState> LookAsync(CancellationToken cancellation) =>
        Task.FromResult(_done ?? StepState.NotDone("the passwords were not compared yet"));

    public override async Task DoAsync(IProgress<OperationMessage>? messages, CancellationToken cancellation)
    {
        await EnsureAsync(cancellation).ConfigureAwait(false);
        var logins = await ReadLoginsAsync(Warn, cancellation).ConfigureAwait(false);
        var hashes = await Recovered
            .ReadAsync<Dictionary<string, string?>>(Psql.MaintenanceDatabase, Hashes, cancellation)
            .ConfigureAwait(false);
        var choice = new PasswordChoice(logins, hashes ?? []);
        if (OnlyVerifies)
        {
            choice.KeepAll(superuser: Server.Settings.User);
        }

        if (choice.Obstacles.Count > 0)
        {
            throw ServiceLoginMissing(choice.Obstacles);
        }

        foreach (var warning in choice.Warnings)
        {
            Warn($"In the recovered database, {warning}.");
        }

        var changed = string.Join(", ", choice.Changes.Select(login => login.Role));
        if (changed.Length > 0)
        {
            await Psql.OnCluster(Server.Reached).WithScript("the statements that set passwords", choice.Statements())
                .RunAsync(Changed, cancellation).ConfigureAwait(false);
            Warn($"Database roles {changed}: their passwords are now those of the configuration files. "
                + "All other roles have the passwords of the target time.");
        }

        _done = StepState.Done(changed.Length == 0 ? "no password was changed" : $"passwords set for {changed}");

        void Warn(string text) => messages?.Report(new OperationMessage(IsWarning: true, SafeText.Of(text)));
    }

    // Passwords seldom change, so a file that cannot be read must not keep the database down.
    private async Task<IEnumerable<ServiceLogin>> ReadLoginsAsync(Action<string> warn, CancellationToken stop)
    {
        var topology = Deployment.Topology;
        var all = await Task.WhenAll(
        [
            .. PatroniNodes.Select(name => ReadAsync(name, node => ServiceLogin.OfPatroniAsync(topology, node, stop))),
            .. ZabbixNodes.Select(
                name => ReadAsync(name, node => ServiceLogin.OfZabbixAsync(topology, node, Seen, stop))),
        ]).ConfigureAwait(false);
        return all.SelectMany(logins => logins);

        async Task<ServiceLogin[]> ReadAsync(string name, Func<INode, Task<ServiceLogin[]>> read)
        {
            var (logins, failure) = await DrException.TryAsync(() => read(Deployment.Nodes.Get(name)))
                .ConfigureAwait(false);
            if (failure is not null)
            {
                warn($"The database login of {name} is not known: {failure.Finding}. "
                    + "If its password has changed since the target, set it again with ALTER ROLE.");
            }

            return logins ?? [];
        }
    }

    /// <error>A service could not log in to the recovered database, and the right login is not certain.</error>
    private DrException ServiceLoginMissing(IEnumerable<string> obstacles) => DrException.Of(
        DrErrorKind.Precondition,
        Node,
        "Comparing the logins of the services with the roles of the recovered database",
        SafeText.Of(string.Join("; ", obstacles)),
        "Correct the files on each host, or the role. To open the recovered database, run "
            + $"sudo -u {Server.Settings.User} {ShellQuoting.Quote(Writable().ByHand)} on {Node}.");

    private Psql Writable() => new(Server.Reached with { Database = "options=--default_transaction_read_only=off" });
}
