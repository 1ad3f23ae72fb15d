using ZabbixDR.Engine.Recovery.PointInTime.Steps;
using ZabbixDR.Engine.Recovery.Steps.Postgres;
using ZabbixDR.Engine.Recovery.Targets;

namespace ZabbixDR.Engine.Recovery.PointInTime;

/// <summary>A recovery that the planner has refused, with the parameter that lifts that refusal.</summary>
/// <param name="Request">The request with that parameter.</param>
/// <param name="Decision">What the user accepts with it.</param>
/// <param name="Loses">What is lost beyond the loss that its plan names; null for nothing.</param>
internal sealed record RefusedRecovery(PointInTimeRequest Request, string Decision, string? Loses = null)
{
    private const string Overwrites = "-InPlace overwrites the old data, which cannot be undone. Copy it elsewhere "
        + "first if it may still be needed.";

    /// <summary>Finds that parameter; null if none helps, or if the request has it already.</summary>
    public static RefusedRecovery? FindWay(PointInTimeRequest request, DrException refusal)
    {
        RefusedRecovery? way = refusal switch
        {
            { Id: nameof(PointInTimeErrors.DataDirectoryUnfit) } => new(
                request with { InPlace = true },
                $"The data directory cannot be renamed: {refusal.CameBack}. {Overwrites}"),
            { Id: nameof(PointInTimeErrors.DataRoomMissing) } => new(
                request with { InPlace = true },
                $"There is too little disk space: {refusal.CameBack}. If you can free enough, do so, and run "
                    + $"Get-DrScenario again. {Overwrites}"),
            { Id: nameof(VerifyNoStandby.StandbyAttached) } => new(
                request with { AcceptStandbyRebuild = true },
                $"Consider a promotion instead: {refusal.CameBack}. It may have later commits than the archive."),
            { Cause: OtherDatabases others } => new(
                request with { RolledBackDatabases = others.Names },
                $"The recovery takes the whole instance back: {refusal.CameBack}."),
            { Cause: OtherPath path } => new(Along(path, request), path.Decision, path.Loses),
            _ => null,
        };
        return way?.Request == request ? null : way;
    }

    private static PointInTimeRequest Along(OtherPath path, PointInTimeRequest request) => path switch
    {
        OtherPath.Timeline other => request with { Timeline = request.Timeline ?? other.Number },
        OtherPath.EndOfSet { Set: var set } => request with
        {
            Target = RecoverySearch.EndOfBackup,
            Set = set.Label,
            Repository = set.Repository,
            Timeline = null,
            StopAtWalGap = false,
        },
        _ => request with { StopAtWalGap = true },
    };
}
