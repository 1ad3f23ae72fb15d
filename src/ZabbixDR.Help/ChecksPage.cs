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
        | Pass | It was tried now, and worked. |
        | Warn | It works now, but something should be better. |
        | Fail | Something is wrong. |
        | Error | The subject could not be examined, so the answer is unknown. |
        | Skipped | The check does not apply. |

        The tables say what each check verifies, and what it tries. No check changes anything. If the real operation
        would make a change, the check reads the facts that it depends on. `Debug-DrDeployment` is different: its id
        names what it found. A word in capitals stands for a name from the topology.

        """;

    /// <summary>The page. Lines end with a line feed.</summary>
    public static string Of(IEnumerable<CheckHelp> checks)
    {
        var page = new StringBuilder(Introduction.ReplaceLineEndings("\n"));
        foreach (var command in checks.GroupBy(check => check.Command).OrderBy(one => one.Key, StringComparer.Ordinal))
        {
            page.Append(CultureInfo.InvariantCulture, $"\n## [{command.Key}](cmdlets/{command.Key}.md)\n");
            var hasTries = command.Any(check => check.Tries is not null);
            page.Append(hasTries ? "\n| id | meaning | tries |\n|---|---|---|\n" : "\n| id | meaning |\n|---|---|\n");
            foreach (var check in command.OrderBy(check => check.Id, StringComparer.Ordinal))
            {
                var tries = hasTries ? $" {check.Tries} |" : "";
                page.Append(CultureInfo.InvariantCulture, $"| `{check.Id}` | {check.Text} |{tries}\n");
            }
        }

        return page.ToString();
    }
}
