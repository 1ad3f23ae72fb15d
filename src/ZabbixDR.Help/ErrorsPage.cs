using System.Globalization;
using System.Text;

namespace ZabbixDR.Help;

/// <summary>
/// Writes the page of all error ids. An id is the name of the method that creates the error, and its meaning is the
/// error element in the documentation of that method.
/// </summary>
public static class ErrorsPage
{
    private const string Introduction =
        """
        # Error ids

        Each error of the module has a stable id. Its message says what was tried, what came back and what to do. Messages can change, so let a script test the id: it is the part of `FullyQualifiedErrorId` before the comma.

        ```powershell
        try { Invoke-PgBackRestBackup -Type Diff -Confirm:$false -ErrorAction Stop }
        catch { if ($_.FullyQualifiedErrorId -notlike 'LockHeld,*') { throw } }
        ```

        If a step of a recovery fails, the error of the run is `StepFailed` or `NothingBegun`. The error of the step is then in `$_.Exception.InnerException`, with its id in `Id`.

        | id | meaning |
        |---|---|

        """;

    /// <summary>The page. Lines end with a line feed.</summary>
    public static string Of(XmlDocumentation documentation)
    {
        ArgumentNullException.ThrowIfNull(documentation);
        var prose = new ProseReader(new Dictionary<string, string>());
        var errors = documentation.Elements("error")
            .GroupBy(error => prose.NameOf(error.Member), error => prose.Read(error.Element).ToString())
            .OrderBy(error => error.Key, StringComparer.OrdinalIgnoreCase);
        var page = new StringBuilder(Introduction.ReplaceLineEndings("\n"));
        foreach (var meanings in errors)
        {
            var text = string.Join(" Or: ", meanings.Distinct().Order(StringComparer.Ordinal));
            page.Append(CultureInfo.InvariantCulture, $"| `{meanings.Key}` | {text} |\n");
        }

        return page.ToString();
    }
}
