using System.Management.Automation.Host;
using ZabbixDR.Engine.Nodes;
using ZabbixDR.Engine.Runs.Plans;
using ZabbixDR.Pipeline.Output;

namespace ZabbixDR.Pipeline;

// The questions before a change, and the permit that a yes gives.
public abstract partial class AsyncCmdlet
{
    private const string NoScreen = "this session cannot prompt for confirmation";

    // Those of ShouldProcess, in its order: a host that answers by key or by index notices no difference.
    private static readonly ChoiceDescription[] s_choices =
    [
        new("&Yes", "Do it."),
        new("Yes to &All", "Do it, and everything else that this command would ask about before it begins."),
        new("&No", "Skip it."),
        new("No to A&ll", "Skip it, and everything that follows."),
        new("&Suspend", "Go to the command prompt. Type exit to come back."),
    ];

    private bool _cannotAsk;
    private bool? _answerToAll;

    private enum Choice
    {
        Yes,
        YesToAll,
        No,
        NoToAll,
        Suspend,
    }

    /// <summary>The impact of a call that does less harm than its command declares; null for any other call.</summary>
    internal virtual ConfirmImpact? LowerImpact => null;

    /// <inheritdoc/>
    protected sealed override void BeginProcessing() =>
        _cannotAsk = Confirmation.IsNeeded(this, MyInvocation, GetVariableValue) && !Confirmation.CanBeGiven(Host);

    /// <summary>Asks whether to continue. The permit is null after a no, and with <c>-WhatIf</c>.</summary>
    /// <param name="target">What would be changed.</param>
    /// <param name="action">What would be done to it.</param>
    protected ChangePermit? AskToChange(string target, string action) =>
        Ask(() => ShouldProcess(target, action))
            ? Keep(ChangePermit.AfterConsent($"{action}: {target}", command: MyInvocation.MyCommand?.Name))
            : null;

    /// <summary>
    /// Sums up a plan and asks whether to run it. The permit is null after a no, and with <c>-WhatIf</c>. Within
    /// New-DrPlan, it hands over the plan and does not ask.
    /// </summary>
    /// <param name="summary">The plan.</param>
    /// <param name="differences">What it changes in files, which is not saved with it; null for nothing.</param>
    protected ChangePermit? AskToRun(PlanSummary summary, string? differences = null)
    {
        ArgumentNullException.ThrowIfNull(summary);
        var isWhatIf = Confirmation.IsWhatIf(MyInvocation, GetVariableValue);
        return PlansOnly.Take(summary.Plan)
            ? null
            : AskToChange(PlanText.Question(summary, differences, isWhatIf, Terminal.ColumnsOf(Host)));
    }

    /// <summary>
    /// Asks the question of a recovery. The permit is null after a no, and with <c>-WhatIf</c>, which shows all of it.
    /// </summary>
    protected ChangePermit? AskToChange(UserQuestion question)
    {
        ArgumentNullException.ThrowIfNull(question);

        // ShouldProcess can offer no further choice. It still decides whenever nobody is to be asked.
        var isYes = Ask(() => Confirmation.IsNeeded(this, MyInvocation, GetVariableValue)
            ? _answerToAll ?? Prompt(question)
            : DecideWithoutPrompt(question));
        return isYes ? Permit(question.Text) : null;
    }

    /// <summary>Asks a question that <c>-Confirm:$false</c> does not answer, but <c>-Force</c> does.</summary>
    /// <param name="title">The title of the question.</param>
    /// <exception cref="DrException">Nobody can answer. An empty input would count as a yes.</exception>
    protected bool AskOnceMore(string question, string title) =>
        Confirmation.CanBeGiven(Host)
            ? Ask(() => ShouldContinue(question, title))
            : throw NobodyToAnswer($"{NoScreen}: {question}", null, "-Force");

    /// <summary>Asks one of PowerShell's questions.</summary>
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
        Ask(() => ShouldProcess(
            Terminal.Fit(Host, text, "What if: "), Terminal.Fit(Host, $"{text}\n{question}"), title))
            ? Permit(title)
            : null;

    /// <summary>
    /// Asks for a change that has a high impact, whatever the command declares. If nobody is asked, it shows the text.
    /// The caller first handles <see cref="IsUnattended"/>.
    /// </summary>
    private protected ChangePermit? AskToLose(string text, string question, string title, bool force)
    {
        if (Confirmation.IsNeeded(this, MyInvocation, GetVariableValue)
            || Confirmation.IsWhatIf(MyInvocation, GetVariableValue))
        {
            return AskToChange(text, question, title);
        }

        if (force || !AsksForLoss())
        {
            Say(text);
            return Permit(title);
        }

        return Ask(() => ShouldContinue(Terminal.Fit(Host, $"{text}\n{question}"), title)) ? Permit(title) : null;
    }

    /// <summary>Whether a change with a high impact would prompt, and nobody could answer.</summary>
    private protected bool IsUnattended() => !Confirmation.CanBeGiven(Host) && AsksForLoss();

    // The consent to the plan of Initialize-DrDeployment, which every script must give, does not cover a loss.
    private bool AsksForLoss() =>
        NestedCommand.IsRunning || Confirmation.IsNeeded(this, MyInvocation, GetVariableValue, ConfirmImpact.High);

    private ChangePermit Permit(string title) =>
        Keep(ChangePermit.AfterConsent(title, new QuestionsOfRun(this).AskAsync, MyInvocation.MyCommand?.Name));

    private ChangePermit Keep(ChangePermit permit)
    {
        _permits.Add(permit);
        return permit;
    }

    // On a screen it begins below "What if:", for which its lines have no room.
    private string Everything(UserQuestion question) =>
        (Terminal.IsScreen(Host) ? "\n" : "") + QuestionPrompt.Everything(question, Terminal.ColumnsOf(Host));

    private bool DecideWithoutPrompt(UserQuestion question)
    {
        // ShouldProcess knows only the declared impact, and would ask after all.
        if (LowerImpact is not null && !Confirmation.IsWhatIf(MyInvocation, GetVariableValue))
        {
            WriteVerbose(Everything(question));
            return true;
        }

        var onScreen = QuestionText.OnOneScreen(question, Terminal.SizeOf(Host));
        return ShouldProcess(Everything(question), onScreen, question.Text);
    }

    private bool Prompt(UserQuestion question)
    {
        Choice choice;
        while ((choice = (Choice)QuestionPrompt.Ask(Host, question, s_choices, (int)Choice.Yes)) == Choice.Suspend)
        {
            Host.EnterNestedPrompt();
        }

        var isYes = choice is Choice.Yes or Choice.YesToAll;
        _answerToAll = choice is Choice.YesToAll or Choice.NoToAll ? isYes : null;
        return isYes;
    }

    /// <error>The command needs a confirmation, and the session cannot ask for one.</error>
    private static DrException NobodyToAnswer(string reason, Exception? cause, string answer = "-Confirm:$false") =>
        DrException.Refusal(
            DrErrorKind.Precondition,
            null,
            "Asking for confirmation",
            reason,
            $"Use -WhatIf to see what would be done, then run the command with {answer}.",
            cause);
}
