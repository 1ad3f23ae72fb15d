using System.Management.Automation.Host;

namespace ZabbixDR.Pipeline.Output;

/// <summary>Shows an object at the top of the console, again and again in the same place.</summary>
internal sealed class RefreshedScreen(PSHost host, CommandInvocationIntrinsics commands)
{
    // ECMA-48: clear the screen; go to its top; clear the rest of a line; clear the rest of the screen.
    private const string ClearAll = "\e[2J";
    private const string Top = "\e[H";
    private const string ClearLine = "\e[K";
    private const string ClearBelow = "\e[J";
    private static readonly ScriptBlock s_toText = ScriptBlock.Create("param($one) $one | Out-String -Stream");
    private bool _isUsed;

    /// <summary>Shows the object as the console shows it. A host without a screen gets the text each time.</summary>
    public void Show(object shown)
    {
        var lines = commands.InvokeScript(false, s_toText, null, shown).Select(line => $"{line}")
            .SkipWhile(line => line.Length == 0).ToList();
        if (!host.UI.SupportsVirtualTerminal)
        {
            lines.ForEach(host.UI.WriteLine);
            return;
        }

        // One write, so that no half-drawn screen is seen.
        var text = string.Join($"{ClearLine}\n", lines);
        host.UI.Write($"{(_isUsed ? "" : ClearAll)}{Top}{text}{ClearLine}{ClearBelow}");
        _isUsed = true;
    }
}
