using ZabbixDR.Engine.Recovery.Steps.Postgres;

namespace ZabbixDR.Engine.Recovery.Steps.Examination;

/// <summary>A step that applies <see cref="Holdbacks"/> to the recovered data.</summary>
internal abstract record PreparingStep : StandaloneServerStep
{
    // The user may take hours to find out who has changed a password. Each statement has a limit of its own.
    protected static readonly TimeSpan Patience = TimeSpan.FromDays(7);

    private static readonly string s_parts = EmbeddedText.Read("prepare-zabbix.sql");
    private static readonly UserOption s_recovered = new("Old password", "Use the password of the recovery target.");

    /// <summary>The server in use; null if it has stopped.</summary>
    public string? Primary { get; init; }

    protected QueriedServer? InUse => Primary is null ? null : new(RunNodes.Change(Primary), Server.Settings);

    public override IEnumerable<string?> OtherNodes() => [Primary];

    /// <summary>Decides what to hold back. Asks the user if no super admin would be left.</summary>
    protected async Task<Holdbacks> DecideAsync(ExaminedData data, CutoverNotes notes, CancellationToken cancellation)
    {
        if ((notes.HoldAlerts || notes.SuspendRetention) && data.FindUnknownSchema() is { } why)
        {
            throw RecoveredDataUnprepared(why);
        }

        var held = data.Decide(notes);
        if (held.Undecided is not { } admin)
        {
            return held;
        }

        var answer = await RunNodes.Permit.AskAgainAsync(Ask(admin)).WaitAsync(cancellation).ConfigureAwait(false);
        var trusted = answer switch
        {
            { IsAssumed: true } => throw PreparationErrors.NoSuperAdminLeft(Node, admin),
            { IsYes: true } when admin.HasCurrentPassword => TrustedPassword.Current,
            { IsYes: true } or { Option: not null } => TrustedPassword.Recovered,
            _ => throw PointInTimeErrors.ExchangeDeclined(Node, What),
        };
        notes = notes with { TrustedPassword = trusted };
        await CutoverNotes.FileOf(Server.Run).WriteAsync(Changed, notes, cancellation).ConfigureAwait(false);
        return data.Decide(notes);
    }

    /// <summary>Changes Zabbix's tables.</summary>
    /// <returns>The numbers of the changed rows, in words.</returns>
    protected async Task<string> ApplyAsync(
        Holdbacks held, bool stopsNodes, IReadOnlyDictionary<string, string>? traps, CancellationToken cancellation)
    {
        var wishes = JsonSerializer.SerializeToNode(held with { Jobs = [], Findings = [], ToDo = [] })!;
        (wishes["Nodes"], wishes["TrapPosition"]) = (stopsNodes, JsonSerializer.SerializeToNode(traps));
        var (changed, failure) = await QueriedServer.TryAsync(
            () => new ChangedServer(Recovered).OnZabbixAsync<Dictionary<string, long>>(s_parts, wishes, cancellation))
            .ConfigureAwait(false);

        // Without the change of ha_node, Zabbix only starts later.
        failure ??= changed!.Failed.Where(part => part.Key != "Nodes").Select(part => part.Value).FirstOrDefault();
        if (!held.ChangesSameAs(new()) || held.Housekeeper.Count > 0 || traps is not null)
        {
            if (failure is not null)
            {
                throw RecoveredDataUnprepared(failure);
            }

            await Holdbacks.FileOf(Server.Run).WriteAsync(Changed, held, cancellation).ConfigureAwait(false);
        }

        var rows = (changed?.Found ?? []).Select(part => $"{part.Key} {part.Value}");
        return $"rows changed: {string.Join(", ", rows.DefaultIfEmpty("none"))}";
    }

    protected static StepState Report(
        string detail, IReadOnlyList<PgRecoveryFinding> findings, IEnumerable<string> tasks,
        IProgress<OperationMessage>? messages)
    {
        messages.Warn(findings);
        var facts = string.Join('\n', tasks) is [_, ..] lines
            ? new Dictionary<string, string> { [StepState.ToDoFact] = lines }
            : [];
        return (StepState.Done(detail) with { Facts = facts }).With(findings);
    }

    protected DrException RecoveredDataUnprepared(string why) =>
        PreparationErrors.RecoveredDataUnprepared(Node, What, why, Server.Folder);

    private static UserQuestion Ask(LastAdmin admin)
    {
        var name = SafeText.Of(admin.Name);
        return admin.HasCurrentPassword
            ? new(
                $"The password of {name} was changed after the target, and no other super admin could log in. If an "
                    + "intruder may have changed it, choose the old password.",
                $"Let {name} log in with the current password?")
            {
                Options = [s_recovered],
            }
            : new(
                "Each super admin of the recovered data has lost that access since, so none could log in.",
                $"Enable {name}, with the password of the target?");
    }
}
