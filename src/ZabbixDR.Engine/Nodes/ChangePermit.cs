namespace ZabbixDR.Engine.Nodes;

/// <summary>
/// The user's consent to a change: ShouldProcess returned true, or a confirmed plan runs. Without a permit there is no
/// <see cref="IChangingNode"/>. Only the base cmdlet and the plan executor create permits; a test checks that.
/// </summary>
public sealed class ChangePermit
{
    private readonly Func<UserQuestion, Task<UserAnswer>>? _ask;
    private readonly ElapsedTimer _openQuestion = new();
    private TimeSpan _answered;

    private ChangePermit(string reason, Func<UserQuestion, Task<UserAnswer>>? ask, string? command) =>
        (Reason, _ask, Command) = (reason, ask, command);

    /// <summary>What the user agreed to, in the words of the question.</summary>
    public string Reason { get; }

    /// <summary>The cmdlet that the user has typed; null if it is not known.</summary>
    public string? Command { get; }

    /// <summary>Whether the work has changed something that stays. No later error of the command may deny it.</summary>
    public bool HasChanged { get; private set; }

    /// <summary>How long the work has waited for the user's answers so far.</summary>
    internal TimeSpan Waited => _answered + _openQuestion.Elapsed;

    /// <summary>Creates the permit after the user's consent.</summary>
    /// <param name="reason">What the user agreed to.</param>
    /// <param name="ask">
    /// Asks the user again while the work goes on. Null: the consent covers everything.
    /// </param>
    /// <param name="command">The cmdlet.</param>
    public static ChangePermit AfterConsent(
        string reason, Func<UserQuestion, Task<UserAnswer>>? ask = null, string? command = null)
    {
        SettingsCache.End();
        return new(reason, ask, command);
    }

    /// <summary>Sets <see cref="HasChanged"/>.</summary>
    public void NoteChange() => HasChanged = true;

    /// <summary>Asks the user whether to go on, with what was found since the consent.</summary>
    public async Task<UserAnswer> AskAgainAsync(UserQuestion question)
    {
        if (_ask is null)
        {
            return UserAnswer.Assumed;
        }

        _openQuestion.Restart();
        try
        {
            return await _ask(question).ConfigureAwait(false);
        }
        finally
        {
            _answered = Waited;
            _openQuestion.Reset();
        }
    }
}
