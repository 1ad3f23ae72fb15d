using System.Management.Automation;
using System.Management.Automation.Host;
using ZabbixDR.Engine;
using ZabbixDR.Engine.Nodes;
using ZabbixDR.Pipeline.Output;

namespace ZabbixDR.Pipeline;

// The questions before a change, and the permit that a yes gives.
public abstract partial class AsyncCmdlet
{
    private const string NoScreen = "nobody can be asked in this session";
    private bool _cannotAsk;

    /// <inheritdoc/>
    protected sealed override void BeginProcessing() =>
        _cannotAsk = Confirmation.IsNeeded(this, MyInvocation, GetVariableValue) && !Confirmation.CanBeGiven(Host);

    /// <summary>Asks whether to continue. The permit is null after a no, and with <c>-WhatIf</c>.</summary>
    /// <param name="target">What would be changed.</param>
    /// <param name="action">What would be done to it.</param>
    protected ChangePermit? AskToChange(string target, string action) =>
        Ask(() => ShouldProcess(target, action))
            ? ChangePermit.AfterConsent($"{action}: {target}", command: MyInvocation.MyCommand?.Name)
            : null;

    /// <summary>
    /// Shows a whole plan and asks whether to run it. The permit is null after a no, and with <c>-WhatIf</c>. Within
    /// New-DrPlan, it hands over the plan and does not ask.
    /// </summary>
    /// <param name="plan">The plan.</param>
    /// <param name="details">What is shown above the plan and not saved with it; null for nothing.</param>
    protected ChangePermit? AskToRun(DrPlan plan, string? details = null)
    {
        ArgumentNullException.ThrowIfNull(plan);
        if (PlansOnly.Take(plan))
        {
            return null;
        }

        var steps = PlanText.Of(plan, Confirmation.IsWhatIf(MyInvocation, GetVariableValue));
        var text = details is null ? steps : $"{details}\n\n{steps}";
        return AskToChange(text, $"Run these {plan.Steps.Count} steps?", plan.Title);
    }

    /// <summary>Asks a question that <c>-Confirm:$false</c> does not answer, but <c>-Force</c> does.</summary>
    /// <param name="question">The question.</param>
    /// <param name="title">The title of the question.</param>
    /// <exception cref="DrException">Nobody can answer. An empty input would count as a yes.</exception>
    protected bool AskOnceMore(string question, string title) =>
        Confirmation.CanBeGiven(Host)
            ? Ask(() => ShouldContinue(question, title))
            : throw NobodyToAnswer($"{NoScreen}: {question}", null, "-Force");

    /// <summary>Asks one of PowerShell's questions.</summary>
    /// <param name="question">The question.</param>
    /// <exception cref="DrException">Nobody can answer.</exception>
    protected bool Ask(Func<bool> question) => AskHost(question);

    /// <summary>Asks the session's host.</summary>
    internal T AskHost<T>(Func<T> question)
    {
        ArgumentNullException.ThrowIfNull(question);

        // The functions of a script module do not inherit $WhatIfPreference, and -WhatIf:$false overrides it.
        if (PlansOnly.IsOn)
        {
            return default!;
        }

        if (_cannotAsk)
        {
            throw NobodyToAnswer(NoScreen, null);
        }

        try
        {
            return question();
        }
        catch (NullReferenceException error)
        {
            // PowerShell's prompt throws this after the end of standard input
            // (7.6.5, ConsoleHostUserInterface.PromptForChoice).
            throw NobodyToAnswer("the session's input has ended", error);
        }
        catch (Exception error) when (error is NotSupportedException or HostException or PSInvalidOperationException)
        {
            throw NobodyToAnswer(error.Message, error);
        }
    }

    /// <summary>
    /// Shows a text of several lines and asks whether to do what it describes. The permit is null after a no, and with
    /// <c>-WhatIf</c>.
    /// </summary>
    /// <param name="text">What would be done.</param>
    /// <param name="question">The question below the text.</param>
    /// <param name="title">The title of the question.</param>
    protected ChangePermit? AskToChange(string text, string question, string title) =>
        Ask(() => ShouldProcess(text, $"{text}\n{question}", title))
            ? ChangePermit.AfterConsent(title, new QuestionsOfRun(this).AskAsync, MyInvocation.MyCommand?.Name)
            : null;

    /// <error>The command needs a confirmation, and the session cannot ask for one.</error>
    private static DrException NobodyToAnswer(string reason, Exception? cause, string answer = "-Confirm:$false") =>
        DrException.Of(
            DrErrorKind.Precondition,
            null,
            "Asking for confirmation",
            reason,
            $"Nothing was changed. Check with -WhatIf what would be done, then run the command with {answer}.",
            cause);
}
