using System.Text.RegularExpressions;

namespace ZabbixDR.Tests.Architecture;

/// <summary>Messages are for people. Code that reads one breaks unnoticed when it is reworded.</summary>
public sealed class MessageTests
{
    private static readonly Dictionary<string, string[]> s_messages = new()
    {
        ["DrException"] = ["Message", "Finding", "Remedy", "CameBack", "Outcome", "Text", "Headline"],
        ["DrCheck"] = ["Title", "Finding", "Remediation"],
        ["DrScenario"] = ["Title", "Cause", "Alone", "Loses", "Decision", "Next", "Note"],
        ["ScenarioDraft"] = ["Title", "Cause", "Alone", "Loses", "Decision", "Note"],
        ["DrPlan"] = ["Title", "Loses"],
        ["DrPlanStep"] = ["What", "Why", "Proof", "Undo"],
        ["JournalLine"] = ["Detail"],
        ["StepState"] = ["Detail"],
        ["CommitLoss"] = ["Text", "Why"],
        ["StoredCommand"] = ["Line"],
    };

    // They only break lines and words, whatever these say.
    private static readonly string[] s_layout = ["DrException", "Html", "ScreenLines"];

    [Fact]
    public void No_code_searches_edits_or_compares_the_text_of_our_own_messages()
    {
        var code = Staged.Engine.Methods.Concat(Staged.Cmdlets.Methods).Concat(Staged.Model.Methods);

        Assert.Empty(MessageFlow.Readers(code, IsMessage).Except(s_layout));
    }

    // A typed sentence is also printed where the error is quoted, such as in a run that has stopped services.
    [Fact]
    public void No_message_types_that_nothing_was_changed()
    {
        var claim = new Regex(
            @"\bnothing\b[^.:]{0,20} (was|has been) changed|(^|[.;] )nothing was (written|removed|done)\b",
            RegexOptions.IgnoreCase);

        var typed = Staged.Engine.Literals.Concat(Staged.Cmdlets.Literals).Select(literal => literal.Text)
            .Where(text => claim.IsMatch(text));

        Assert.Equal(["Nothing that is in use was changed.", "Nothing was changed."], typed.Order());
    }

    [Fact]
    public void A_message_is_followed_into_parameters_closures_and_patterns()
    {
        var samples = CompiledCode.Read(typeof(MessageTests).Assembly.Location).Methods
            .Where(method => method.DeclaringType.FullName.Contains(".MessageSamples.", StringComparison.Ordinal));

        Assert.Equal(
            ["ByClosure", "ByParameter", "ByPattern", "ByRegex", "ByReplace", "BySplit"],
            MessageFlow.Readers(samples, (type, property) => (type, property) == ("TimeoutException", "Message")));
    }

    // A segment's reason is the message of pgBackRest, and that of an accepted finding is the user's.
    private static bool IsMessage(string type, string property) => property == "Reason"
        ? type is not ("UnreadableSegment" or "AcceptedFinding")
        : s_messages.GetValueOrDefault(type, []).Contains(property);
}
