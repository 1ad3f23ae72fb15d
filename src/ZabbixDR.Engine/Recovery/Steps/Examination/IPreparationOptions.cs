namespace ZabbixDR.Engine.Recovery.Steps.Examination;

/// <summary>The switches of each recovery that can take the data back in time.</summary>
internal interface IPreparationOptions
{
    bool KeepHistory { get; }

    bool SkipHistory { get; }

    bool HoldAlerts { get; }

    bool ResendAlerts { get; }

    bool RestoreLogins { get; }

    bool SuspendRetention { get; }

    bool AllowRetention { get; }
}

internal static class PreparationOptions
{
    public static CmdletCall With(this CmdletCall call, IPreparationOptions options) => call
        .With(nameof(options.KeepHistory), options.KeepHistory)
        .With(nameof(options.SkipHistory), options.SkipHistory)
        .With(nameof(options.HoldAlerts), options.HoldAlerts)
        .With(nameof(options.ResendAlerts), options.ResendAlerts)
        .With(nameof(options.RestoreLogins), options.RestoreLogins)
        .With(nameof(options.SuspendRetention), options.SuspendRetention)
        .With(nameof(options.AllowRetention), options.AllowRetention);

    public static CutoverNotes ToNotes(this IPreparationOptions options, bool goesBack) =>
        new(options.HoldAlerts, options.SuspendRetention)
        {
            GoesBack = goesBack,
            KeepHistory = options.KeepHistory,
            SkipHistory = options.SkipHistory,
            ResendAlerts = options.ResendAlerts,
            RestoreLogins = options.RestoreLogins,
            AllowRetention = options.AllowRetention,
        };

    /// <exception cref="DrException"><c>SwitchesContradict</c>.</exception>
    public static void RequireConsistent(this IPreparationOptions options)
    {
        switch (options)
        {
            case { KeepHistory: true, SkipHistory: true }:
                throw SwitchesContradict(nameof(options.KeepHistory), nameof(options.SkipHistory));
            case { HoldAlerts: true, ResendAlerts: true }:
                throw SwitchesContradict(nameof(options.HoldAlerts), nameof(options.ResendAlerts));
            case { SuspendRetention: true, AllowRetention: true }:
                throw SwitchesContradict(nameof(options.SuspendRetention), nameof(options.AllowRetention));
        }
    }

    /// <error>Two switches of a recovery demand opposite things.</error>
    private static DrException SwitchesContradict(string one, string other) => DrException.Refusal(
        DrErrorKind.InvalidInput,
        null,
        "Planning the recovery",
        $"-{one} and -{other} contradict each other",
        "Use only one of them.");
}
