using System.Globalization;
using System.Text;

namespace ZabbixDR.Help;

/// <summary>Writes the page of all check ids.</summary>
public static class ChecksPage
{
    private const string Introduction =
        """
        # Check ids

        Each result of a check has a stable `Id`, a `Status`, a `Finding` and, if something is wrong, a `Remediation`. Findings can change, so let a script test the id and the status.

        ```powershell
        Test-DrReadiness -Id backup.*, archiver.* | Where-Object Status -notin Pass, Skipped
        ```

        | status | meaning |
        |---|---|
        | Pass | The check found nothing wrong. |
        | Warn | It works now, but something should be better. |
        | Fail | Something is wrong. |
        | Error | The check could not be done, so the answer is unknown. |
        | Skipped | The check does not apply. |

        The tables say what each check verifies. `Debug-DrDeployment` is different: its id names what it found. A word in capitals stands for a name from the topology.

        """;

    /// <summary>The page. Lines end with a line feed.</summary>
    public static string Of(IEnumerable<CheckHelp> checks)
    {
        var page = new StringBuilder(Introduction.ReplaceLineEndings("\n"));
        foreach (var command in checks.GroupBy(check => check.Command).OrderBy(one => one.Key, StringComparer.Ordinal))
        {
            page.Append(CultureInfo.InvariantCulture, $"\n## [{command.Key}](cmdlets/{command.Key}.md)\n");
            page.Append("\n| id | meaning |\n|---|---|\n");
            foreach (var check in command.OrderBy(check => check.Id, StringComparer.Ordinal))
            {
                page.Append(CultureInfo.InvariantCulture, $"| `{check.Id}` | {check.Text} |\n");
            }
        }

        return page.ToString();
    }
}
