namespace ZabbixDR.Engine.Status.SingleServer;

/// <summary>The server is not the single server that the topology describes. No other advice is safe then.</summary>
internal static class OtherServer
{
    public static ScenarioDraft? Evaluate(Situation now) => now.State.Servers[0].Instance.Value switch
    {
        { Manager.Layout: var layout } => Of(now, "This layout is not supported") with
        {
            Cause = layout.Reason,
            Decision = layout.Remedy,
            Next = NextCommand.Readiness("server.manager"),
        },
        { Objection: { } other } => Of(now, "The topology describes another PostgreSQL instance") with
        {
            Cause = other.Finding,
            Decision = other.Remedy,
            Next = NextCommand.Readiness("server.running"),
        },
        _ => null,
    };

    private static ScenarioDraft Of(Situation now, string title) => now.Scenario(title, IfYouWait.Unknown, "not known");
}
