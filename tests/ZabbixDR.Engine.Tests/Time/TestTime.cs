using Microsoft.Extensions.Time.Testing;

namespace ZabbixDR.Engine.Tests.Time;

/// <summary>The engine's clock in a test. It stands still until the test lets time pass.</summary>
internal sealed class TestTime
{
    private static readonly TimeSpan s_tick = TimeSpan.FromMilliseconds(100);
    private readonly FakeTimeProvider _provider = new(DateTimeOffset.UtcNow);

    /// <summary>Sets the clock for the calling test, which must be async.</summary>
    public TestTime() => Clock.Provider = _provider;

    /// <summary>Lets time pass in small steps, so that a loop begins its next wait in time.</summary>
    public Task PassAsync(TimeSpan time) => Task.Run(() =>
    {
        // Without the test's synchronization context, what a timer wakes runs before the next step.
        for (var passed = TimeSpan.Zero; passed < time; passed += s_tick)
        {
            _provider.Advance(s_tick);
        }
    });
}
