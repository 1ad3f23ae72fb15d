namespace ZabbixDR.Engine.Checks;

/// <summary>A check of Test-DrReadiness or Test-DrNode.</summary>
internal interface IReadinessCheck : ICheck
{
    /// <summary>For the manual: the operation that a Pass vouches for, and on which hosts.</summary>
    string Tries { get; }

    /// <summary>The parts of the state that it uses. A run reads only those that its checks name.</summary>
    StateParts Parts { get; }
}
