namespace ZabbixDR.Engine.Status;

/// <summary>Common values of <see cref="DrScenario.Alone"/>. Each must be clear without its label.</summary>
internal static class IfYouWait
{
    public const string NoRecovery = "nothing recovers by itself";

    public const string Unknown = "the outcome is not known";
}
