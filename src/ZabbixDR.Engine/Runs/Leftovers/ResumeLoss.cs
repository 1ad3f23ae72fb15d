namespace ZabbixDR.Engine.Runs.Leftovers;

/// <summary>What a run loses if it is resumed now.</summary>
/// <param name="Text">The loss, as the question shows it.</param>
/// <param name="ExceedsConsent">Whether it is more than the operator has agreed to.</param>
internal sealed record ResumeLoss(string Text, bool ExceedsConsent);
