namespace ZabbixDR.Tests.Architecture;

/// <summary>Messages are for people. Code that reads one breaks unnoticed when it is reworded.</summary>
public sealed class MessageTests
{
    private static readonly Dictionary<string, string[]> s_messages = new()
    {
        ["DrException"] = ["Message", "Finding", "Remedy", "CameBack", "Outcome"],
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

    [Fact]
    public void No_code_searches_or_compares_the_text_of_our_own_messages()
    {
        var code = Staged.Engine.Methods.Concat(Staged.Cmdlets.Methods).Concat(Staged.Model.Methods);

        Assert.Equal("", string.Join(' ', MessageFlow.Readers(code, IsMessage)));
    }

    [Fact]
    public void A_message_is_followed_into_parameters_closures_and_patterns()
    {
        var samples = CompiledCode.Read(typeof(MessageTests).Assembly.Location).Methods
            .Where(method => method.DeclaringType.FullName.Contains(".MessageSamples.", StringComparison.Ordinal));

        Assert.Equal(
            ["ByClosure", "ByParameter", "ByPattern", "ByRegex"],
            MessageFlow.Readers(samples, (type, property) => (type, property) == ("TimeoutException", "Message")));
    }

    // A segment's reason is the message of pgBackRest, and that of an accepted finding is the user's.
    private static bool IsMessage(string type, string property) => property == "Reason"
        ? type is not ("UnreadableSegment" or "AcceptedFinding")
        : s_messages.GetValueOrDefault(type, []).Contains(property);
}
