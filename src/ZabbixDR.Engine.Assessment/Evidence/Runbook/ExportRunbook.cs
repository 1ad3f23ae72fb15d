using System.Text;
using ZabbixDR.Engine.Files;

namespace ZabbixDR.Engine.Evidence.Runbook;

/// <summary>
/// Writes a runbook on paper for this deployment: Markdown pages, and one HTML file for the printer.
/// </summary>
public static class ExportRunbook
{
    private const string HtmlFile = "runbook.html";

    /// <summary>Reads the settings of the hosts, and writes the files.</summary>
    /// <param name="directory">The absolute path of the directory. It is created if it does not exist.</param>
    /// <param name="replace">Whether to replace an older runbook.</param>
    /// <returns>The files, and the hosts for which commands are missing.</returns>
    /// <exception cref="DrException"><c>RunbookExists</c>, and those of the file system.</exception>
    public static async Task<(IReadOnlyList<FileInfo> Files, IReadOnlyList<string> Gaps)> RunAsync(
        DeploymentSession deployment, string directory, bool replace, CancellationToken cancellation)
    {
        ArgumentNullException.ThrowIfNull(deployment);
        if (!replace && File.Exists(Path.Combine(directory, HtmlFile)))
        {
            throw RunbookExists(directory);
        }

        var facts = await RunbookFacts.ReadAsync(deployment, cancellation).ConfigureAwait(false);
        var runbook = RunbookText.Of(facts, Clock.Now);
        var html = RunbookHtml.Of($"Recovery of {deployment.Topology.Name}", runbook.Pages);
        var files = runbook.Pages.Select(page => ($"{page.Name}.md", page.Text)).Append((HtmlFile, html));
        return (Write(directory, files), runbook.Gaps);
    }

    private static List<FileInfo> Write(string directory, IEnumerable<(string Name, string Text)> files)
    {
        var written = new List<FileInfo>();
        try
        {
            Directory.CreateDirectory(directory);
            foreach (var (name, text) in files)
            {
                var path = Path.Combine(directory, name);
                WholeFile.Write(path, Encoding.UTF8.GetBytes(text), replace: true);
                written.Add(new FileInfo(path));
            }
        }
        catch (Exception error) when (FileErrors.Knows(error))
        {
            throw FileErrors.From("Writing the runbook", directory, error);
        }

        return written;
    }

    /// <error>The directory already has a runbook, and -Force is missing.</error>
    private static DrException RunbookExists(string directory) => DrException.Of(
        DrErrorKind.Precondition,
        null,
        $"Writing the runbook to {directory}",
        "the directory already has a runbook",
        "Name another directory, or replace the runbook with -Force.");
}
