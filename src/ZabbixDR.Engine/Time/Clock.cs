namespace ZabbixDR.Engine;

/// <summary>
/// The engine's only source of time: for the clock, for waits and for time limits. An architecture test holds that.
/// </summary>
internal static class Clock
{
    private static readonly AsyncLocal<TimeProvider?> s_provider = new();

    /// <summary>
    /// The provider; that of the system by default. Another one holds for the async method that sets it, and for all
    /// that this calls. So a test can pass time while other tests run.
    /// </summary>
    public static TimeProvider Provider
    {
        get => s_provider.Value ?? TimeProvider.System;
        set => s_provider.Value = value;
    }

    /// <summary>The time, in UTC.</summary>
    public static DateTimeOffset Now => Provider.GetUtcNow();

    /// <summary>Waits.</summary>
    public static Task DelayAsync(TimeSpan time, CancellationToken cancellation) =>
        Task.Delay(time, Provider, cancellation);

    /// <summary>
    /// A source that is cancelled after a time, or with another token. Its CancelAfter follows this clock too.
    /// </summary>
    public static CancellationTokenSource Limit(TimeSpan time, CancellationToken cancellation) =>
        new LinkedLimit(time, cancellation);

    // CreateLinkedTokenSource takes no provider.
    private sealed class LinkedLimit : CancellationTokenSource
    {
        private readonly CancellationTokenRegistration _link;

        public LinkedLimit(TimeSpan time, CancellationToken outer)
            : base(time, Provider) => _link = outer.UnsafeRegister(_ => Cancel(), null);

        protected override void Dispose(bool disposing)
        {
            _link.Dispose();
            base.Dispose(disposing);
        }
    }
}
