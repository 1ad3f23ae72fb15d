using System.Management.Automation.Host;
using ZabbixDR.Engine.Nodes;

namespace ZabbixDR.Pipeline;

/// <summary>Asks the questions of a run on the pipeline thread. The run waits on another one.</summary>
internal sealed class QuestionsOfRun(AsyncCmdlet cmdlet)
{
    private readonly SynchronizationContext _pipeline = SynchronizationContext.Current!;

    /// <summary>Asks. Where the user wanted no confirmation, the answer is yes.</summary>
    public Task<UserAnswer> AskAsync(UserQuestion question)
    {
        var answer = new TaskCompletionSource<UserAnswer>(TaskCreationOptions.RunContinuationsAsynchronously);
        _pipeline.Post(_ => Answer(question, answer), null);
        return answer.Task;
    }

    private void Answer(UserQuestion question, TaskCompletionSource<UserAnswer> answer)
    {
        try
        {
            answer.SetResult(
                Confirmation.IsNeeded(cmdlet, cmdlet.MyInvocation, name => cmdlet.GetVariableValue(name))
                    ? Ask(question)
                    : UserAnswer.Assumed);
        }
        catch (PipelineStoppedException)
        {
            answer.SetCanceled();
        }
        catch (DrException error)
        {
            answer.SetException(error);
        }
    }

    private UserAnswer Ask(UserQuestion question)
    {
        List<ChoiceDescription> choices =
        [
            new("&Yes", question.Question), new("&No", "Abandon the recovery. The service runs as before."),
            .. question.Choice is null ? [] : new ChoiceDescription[] { new($"&{question.Choice}", question.Prompt) },
            .. question.Options.Select(option => new ChoiceDescription($"&{option.Name}", option.Help)),
        ];
        cmdlet.HideProgress();
        var ui = cmdlet.Host.UI;
        var chosen = cmdlet.AskHost(() =>
        {
            ForgetTyped(ui.RawUI);
            return QuestionPrompt.Ask(cmdlet.Host, question, choices, usual: -1);
        });
        var firstOption = choices.Count - question.Options.Count;
        return chosen switch
        {
            0 => new UserAnswer(IsYes: true),
            1 => new UserAnswer(IsYes: false),
            _ when chosen >= firstOption =>
                new UserAnswer(IsYes: false) { Option = question.Options[chosen - firstOption] },
            _ => new UserAnswer(IsYes: false, cmdlet.AskHost(() => Read(ui, question.Prompt))),
        };
    }

    // What was typed before the question appeared does not answer it. (On Linux, FlushInputBuffer does nothing.)
    private static void ForgetTyped(PSHostRawUserInterface? keyboard)
    {
        try
        {
            while (keyboard is { KeyAvailable: true })
            {
                keyboard.ReadKey(ReadKeyOptions.NoEcho | ReadKeyOptions.IncludeKeyDown);
            }
        }
        catch (Exception error) when (error
            is InvalidOperationException or NotSupportedException or NotImplementedException or HostException)
        {
            // The input comes from a file, or the host has no keys.
        }
    }

    private static string Read(PSHostUserInterface ui, string prompt)
    {
        ui.Write($"{prompt}: ");
        return ui.ReadLine() ?? "";
    }
}
