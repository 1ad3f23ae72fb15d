using Xunit.Sdk;
using Xunit.v3;

namespace ZabbixDR.Lab.Tests;

/// <summary>
/// In the extended suite, resets a lab that a failed test has left broken, before the next test begins. Else each of
/// the others would wait minutes for it, and fail too. Also resets it between the classes of a batch.
/// </summary>
internal sealed class ResettingMessageBus(IMessageBus inner, string labName) : IMessageBus
{
    // The regular tests, which the labs share, leave the lab as they found it.
    private readonly bool _isBatch = Environment.GetEnvironmentVariable("ZABBIXDR_LAB_TAKEN") is null or "";
    private bool _hasFailed;
    private bool _isUsed;

    public static IMessageBus Around(IMessageBus bus) =>
        Environment.GetEnvironmentVariable("ZABBIXDR_TEST_SIZE") is "Extended" or "Exhaustive"
        && Environment.GetEnvironmentVariable("ZABBIXDR_LAB") is { Length: > 0 } name
            ? new ResettingMessageBus(bus, name)
            : bus;

    public bool QueueMessage(IMessageSinkMessage message)
    {
        if (message is ITestClassStarting && _isBatch && _isUsed)
        {
            _hasFailed = false;
            Task.Run(TwoSiteLab.Open(labName).EnsureResetAsync).GetAwaiter().GetResult();
        }

        if (message is ITestStarting && _hasFailed)
        {
            _hasFailed = false;
            Task.Run(MendAsync).GetAwaiter().GetResult();
        }

        _isUsed |= message is ITestStarting;
        _hasFailed |= message is ITestFailed;
        return inner.QueueMessage(message);
    }

    // The inner bus belongs to xunit.
    public void Dispose()
    {
    }

    private async Task MendAsync()
    {
        var lab = TwoSiteLab.Open(labName);
        try
        {
            await lab.WaitHealthyAsync(TimeSpan.FromSeconds(20));
        }
        catch (LabException)
        {
            await lab.ResetAsync();
        }
    }
}
