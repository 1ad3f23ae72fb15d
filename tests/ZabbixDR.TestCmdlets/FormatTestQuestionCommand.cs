using System.Management.Automation;
using System.Management.Automation.Host;
using ZabbixDR.Engine.Runs.Plans;
using ZabbixDR.Pipeline.Output;

namespace ZabbixDR.TestCmdlets;

/// <summary>Returns the lines that a screen of 80 by 24 shows above the choices, for a saved plan.</summary>
[Cmdlet(VerbsCommon.Format, "TestQuestion")]
public sealed class FormatTestQuestionCommand : PSCmdlet
{
    [Parameter(Mandatory = true, Position = 0)]
    public string Path { get; set; } = "";

    [Parameter]
    public string[] Reverts { get; set; } = [];

    protected override void EndProcessing()
    {
        var summary = PlanSummary.Of(PlanFile.Read(Path) with { Reverts = Reverts });
        var question = PlanText.Question(summary, null, withCommands: false, 80);
        var text = $"{Terminal.Wrap(question.Text, 80)}\n{QuestionText.OnOneScreen(question, new Size(80, 24))}";
        WriteObject(text.Split('\n'), enumerateCollection: true);
    }
}
