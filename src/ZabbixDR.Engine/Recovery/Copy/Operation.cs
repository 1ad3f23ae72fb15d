namespace ZabbixDR.Engine.Recovery.Copy;

/// <summary>Work that the user has confirmed, with the receivers of its progress and its warnings.</summary>
public sealed record Operation(
    ChangePermit Permit, IProgress<OperationProgress>? Progress, IProgress<OperationMessage>? Messages)
{
    internal void Show(string status) => Progress?.Report(new OperationProgress(status));

    internal void Warn(params IEnumerable<string> warnings)
    {
        foreach (var warning in warnings)
        {
            Messages?.Report(new OperationMessage(IsWarning: true, warning));
        }
    }
}
