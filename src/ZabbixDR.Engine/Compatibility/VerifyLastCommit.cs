using ZabbixDR.Engine.Recovery.Steps.Postgres;

namespace ZabbixDR.Engine.Compatibility;

/// <summary>A step in the plans of 1.2.0. It runs the acceptance test, which has taken over its check.</summary>
internal sealed record VerifyLastCommit : CheckRecoveredData
{
    /// <summary>The file with the position of the last commit, in the folder of the saved WAL.</summary>
    public required string File
    {
        get;
        init => (field, Saved) = (value, AsOwner.FolderOf(value));
    }
}
