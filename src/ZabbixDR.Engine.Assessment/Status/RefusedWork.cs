using ZabbixDR.Engine.Observation.Diagnosis;
using ZabbixDR.Engine.Runs.Waits;

namespace ZabbixDR.Engine.Status;

/// <summary>The primary runs, but refuses Zabbix's work. No repair of Zabbix cures that.</summary>
internal static class RefusedWork
{
    /// <param name="now">A situation with a primary.</param>
    /// <param name="lacksValues">Whether Zabbix's values have stopped arriving, or cannot be read.</param>
    public static ScenarioDraft? Judge(Situation now, bool lacksValues)
    {
        var state = now.State;
        var blocks = state.Node(state.Primary!.Name).WriteBlocks;

        // A healthy Zabbix also meets an error or a lock now and then.
        var isDown = lacksValues || state.Zabbix.Active is null;
        var logging = state.Nodes.FirstOrDefault(node => RefusalOf(node) is { } refusal
            && (isDown || refusal.IsLasting || state.Zabbix.Unreported.Any(one => one.Name == node.Name)));

        // If no Zabbix server runs, the statement that waits for a lock is somebody else's.
        var mayWait = isDown && state.Nodes.Any(node => node.Service(NodeRole.ZabbixServer) is { IsStopped: false });
        return Wraparound(now, blocks?.Ages ?? [], logging) ?? ReadOnly(now, blocks?.ReadOnly)
            ?? Locked(now, mayWait ? blocks?.Lock : null) ?? Logged(now, logging);
    }

    private static ScenarioDraft? Wraparound(Situation now, IEnumerable<DatabaseAge> ages, NodeReading? logging)
    {
        // template0 accepts no connection, so only autovacuum reaches it.
        const string Closed = "template0";
        var postgres = now.State.Topology.Postgres!;
        if (ages.Where(one => one.Left(postgres.Version) <= 0).MinBy(one => one.Database == Closed) is not { } old)
        {
            return null;
        }

        // psql takes a name with = or : for a connection string.
        var database = old.Database.AsSpan().ContainsAny('=', ':')
            ? Psql.Connection(postgres, old.Database)
            : old.Database;
        return Of(now, RefusalKind.Wraparound.Why) with
        {
            Cause = Causes.Join($"it accepts no writes at the {old}", Quote(logging)),
            Alone = $"{IfYouWait.NoRecovery}, unless autovacuum can finish",
            Decision = DatabaseAge.Remedy,
            Next = old.Database == Closed ? NextCommand.Readiness("cluster.wraparound") : Sql(now, database, "VACUUM"),
            Note = $"{now.Wording.NoFailover}If VACUUM fails on a damaged table, drop that table first. Only "
                + $"single-user mode can drop it now: {now.Wording.StopAll} and use postgres --single.",
        };
    }

    private static ScenarioDraft? ReadOnly(Situation now, ReadOnlySetting? setting)
    {
        const string Name = "default_transaction_read_only";
        if (setting is null)
        {
            return null;
        }

        var logged = now.State.Nodes
            .Where(node => node.Service(NodeRole.ZabbixServer)?.Error.Value?.Kind == FaultKind.ReadOnly)
            .Select(node => Causes.Of(node.Name, node.Service(NodeRole.ZabbixServer)!)).FirstOrDefault();
        var (reset, database) = ($"ALTER {setting.Target} RESET {Name}", Psql.MaintenanceDatabase);
        return Of(now, "it is set to read-only") with
        {
            Cause = Causes.Join($"{Name} is on {setting.Place}", logged),
            Decision = "Make sure that the maintenance for which it was set has finished."
                + (setting.Target is "" ? $" Then remove it from {now.Wording.Settings}, or from that file." : ""),
            Next = setting.Target switch
            {
                "" => now.Wording.ShowSettings,
                "SYSTEM" => Sql(now, database, reset, "SELECT pg_reload_conf()"),
                _ => Sql(now, database, $"SET {Name} = off", reset),
            },
            Note = setting.Target is "" or "SYSTEM" ? null : NoFailover(now),
        };
    }

    private static ScenarioDraft? Locked(Situation now, LockHolder? holder)
    {
        if (holder is null)
        {
            return null;
        }

        var waits = $"a statement has waited {Ages.Text(holder.Wait)} for a lock held by";
        return holder.Process == 0
            ? Of(now, "a prepared transaction holds a lock") with
            {
                Cause = $"{waits} a prepared transaction",
                Decision = "End it in its database, with COMMIT PREPARED or ROLLBACK PREPARED.",
                Next = Sql(now, Psql.MaintenanceDatabase, "TABLE pg_prepared_xacts"),
                Note = NoFailover(now),
            }
            : Of(now, "another session holds a lock") with
            {
                Cause = $"{waits} process {holder.Process} ({holder.Session})",
                Alone = "the lock is held until that transaction ends",
                Loses = "what that session has not committed",
                Decision = "Check in pg_stat_activity what it is doing. Let it finish if it is important, "
                    + "such as a Zabbix upgrade.",
                Next = Sql(now, Psql.MaintenanceDatabase, $"SELECT pg_terminate_backend({holder.Process})"),
            };
    }

    private static ScenarioDraft? Logged(Situation now, NodeReading? node)
    {
        if (node is null)
        {
            return null;
        }

        var (state, kind) = (now.State, RefusalOf(node)!.Kind);
        if (kind == RefusalKind.Damage && PageDamage.IsOn(state, state.Primary!))
        {
            var damage = DamagedPages.Evaluate(now)!;
            return damage with { Cause = Causes.Join(damage.Cause, Quote(node)) };
        }

        // A server that has given up keeps the error as its last word, also after the repair.
        return Of(now, kind.Why) with
        {
            Cause = Quote(node),
            Decision = kind.RemedyIn(state.Topology.Layout()),
            Next = node.Service(NodeRole.ZabbixServer)!.IsStopped && LostZabbix.StartRefusal(state, node.Name) is null
                ? NextCommand.Systemctl(state, node.Name, "start", NodeRole.ZabbixServer)
                : NextCommand.AskAgain,
            Note = $"{(kind.IsReplicated ? now.Wording.NoFailover : "")}After the repair, the logged error is still "
                + "reported for up to two more minutes.",
        };
    }

    private static string? NoFailover(Situation now) => now.Wording.NoFailover is [_, ..] note ? note.TrimEnd() : null;

    private static LoggedRefusal? RefusalOf(NodeReading node) =>
        node.Service(NodeRole.ZabbixServer)?.Error.Value?.Refusal;

    private static string? Quote(NodeReading? node) =>
        node is null ? null : $"{node.Service(NodeRole.ZabbixServer)!.Unit} on {node} logs: {RefusalOf(node)!.Line}";

    public static ProgramCall Sql(Situation now, string database, params string[] statements)
    {
        var postgres = now.State.Topology.Postgres!;
        string[] words = ["-u", postgres.User, .. new Psql(postgres, statements).ByHand, "-d", database];
        return NextCommand.Sudo(now.State, now.State.Primary!.Name, words);
    }

    private static ScenarioDraft Of(Situation now, string why) => now.Scenario(
        $"PostgreSQL on {now.State.Primary} refuses Zabbix's queries: {why}",
        IfYouWait.NoRecovery,
        "what Zabbix cannot store until the repair");
}
