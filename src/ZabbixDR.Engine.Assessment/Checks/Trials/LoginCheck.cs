namespace ZabbixDR.Engine.Checks.Trials;

/// <summary>A check with one result for each connection that it tries.</summary>
internal abstract class LoginCheck : Check<NodeFact<LoginTrial[]>[]>
{
    public override StateParts Parts => NodeTrials.Parts;

    public override IEnumerable<DrCheck> Evaluate(
        DeploymentState state, NodeFact<LoginTrial[]>[] facts, CheckThresholds limits) => facts
        .SelectMany(one => one.Evaluate(trials => trials.Select(trial => trial.Evaluate(one.Node!))))
        .DefaultIfEmpty(Verdict.Skipped(null, "the deployment has no such connection"));
}
