namespace ZabbixDR.Engine.Recovery.Targets;

/// <summary>What a recovery will lose.</summary>
/// <param name="Text">The loss, as a clause.</param>
/// <param name="Since">The time of the first lost commit; null if there is none, or it is not known.</param>
/// <param name="Transaction">The transaction of that commit; null if it is not known.</param>
internal sealed record RecoveryLoss(string Text, DateTimeOffset? Since = null, uint? Transaction = null);
