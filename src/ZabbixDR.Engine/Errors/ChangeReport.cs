namespace ZabbixDR.Engine;

/// <summary>What had been changed when an error occurred. The user reads it as the error's last sentence.</summary>
/// <param name="Sentence">The text for the user.</param>
/// <param name="IsNothing">Whether it denies a change. That is true only of the work that has failed.</param>
internal sealed record ChangeReport(string Sentence, bool IsNothing = false)
{
    public static ChangeReport Nothing { get; } = new("Nothing was changed.", IsNothing: true);

    public static ChangeReport NothingInUse { get; } = new("Nothing that is in use was changed.", IsNothing: true);
}
