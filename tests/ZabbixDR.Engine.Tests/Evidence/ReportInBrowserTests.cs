using System.Diagnostics;
using System.Net;
using System.Text.Json;
using ZabbixDR.Engine.Evidence.Report;
using ZabbixDR.Engine.Tests.Nodes;

namespace ZabbixDR.Engine.Tests.Evidence;

/// <summary>The report in headless Chromium, in frames as wide as a phone, a sheet of paper and a desktop.</summary>
[Trait("Category", "Slow")]
public sealed class ReportInBrowserTests : IDisposable
{
    private const string Hostile =
        "\"'></title></style></svg><img src=x id=planted><script>document.title=1</script> &amp; "
        + "/a/path/without/a/space/that/is/much/longer/than/the/screen/of/any/phone/0123456789012345678901234567890123"
        + " Run Set-PatroniConfiguration, or else Set-PatroniConfiguration, and then Set-PatroniConfiguration.";

    private const string Measure = """
        addEventListener('load', () => document.body.replaceChildren(JSON.stringify(
          [...document.querySelectorAll('iframe')].map(({ contentDocument: page, contentWindow: view }) => {
            const all = selector => [...page.querySelectorAll(selector)];
            const boxes = selector => all(selector).map(e => e.getBoundingClientRect());
            const meet = (a, b) => a.left < b.right && b.left < a.right && a.top < b.bottom && b.top < a.bottom;
            const overlaps = list => list.filter((a, at) => list.slice(at + 1).some(b => meet(a, b))).length;
            return {
              TooWide: page.documentElement.scrollWidth - page.documentElement.clientWidth,
              Overlaps: overlaps(boxes('svg text')) + overlaps(boxes('.node, .link span')),
              Foreign: all('script, img, link, #planted').length + view.performance.getEntriesByType('resource').length,
              Title: page.title,
              Finding: page.querySelector('.finding .text').textContent,
              BrokenWords: all('.finding .text').flatMap(text => {
                const walk = page.createTreeWalker(text, NodeFilter.SHOW_TEXT), range = page.createRange(), found = [];
                while (walk.nextNode()) {
                  for (const { index, 0: word } of walk.currentNode.data.matchAll(/Set-\w+/g)) {
                    range.setStart(walk.currentNode, index);
                    range.setEnd(walk.currentNode, index + word.length);
                    found.push(range.getClientRects().length);
                  }
                }
                return found;
              }).filter(lines => lines > 1).length,
              GapWidth: boxes('rect.gap')[0].width,
              Bars: boxes('line.full, line.part').filter(bar => bar.height > 1).length,
            };
          }))));
        """;

    private static readonly int[] s_widths = [340, 700, 1280];

    private readonly string _folder = Directory.CreateTempSubdirectory("zabbixdr-report-").FullName;

    public void Dispose() => Directory.Delete(_folder, recursive: true);

    [ProgramFact("chromium", "chromium")]
    public async Task It_fits_each_width_loads_nothing_and_shows_the_text_of_nodes_as_text()
    {
        var report = WebUtility.HtmlEncode(ReportPage.Of(ReportExample.With(Hostile)));
        var frames = s_widths.Select(width => $"<iframe width={width} height=800 srcdoc=\"{report}\"></iframe>");
        var page = Path.Combine(_folder, "frames.html");
        await File.WriteAllTextAsync(
            page, $"<!doctype html><meta charset=utf-8><script>{Measure}</script><body>{string.Concat(frames)}");

        var shown = (await RenderAsync(page)).Split("<body>")[^1].Split("</body>")[0];

        var measured = JsonSerializer.Deserialize<Measured[]>(WebUtility.HtmlDecode(shown))!;
        Assert.Equal(s_widths.Length, measured.Length);
        Assert.All(measured, one =>
        {
            Assert.Equal((0, 0, 0, 42), (one.TooWide, one.Overlaps, one.Foreign, one.Bars));
            Assert.Equal(($"{Hostile}: disaster recovery report", Hostile), (one.Title, one.Finding));
            Assert.Equal(0, one.BrokenWords);
            Assert.InRange(one.GapWidth, 2, 50);
        });
    }

    private async Task<string> RenderAsync(string page)
    {
        string[] arguments =
        [
            "--headless", "--no-sandbox", "--disable-gpu", "--disable-dev-shm-usage", "--no-proxy-server",
            "--host-resolver-rules=MAP * ~NOTFOUND", "--disable-background-networking", "--log-level=3",
            $"--user-data-dir={_folder}/profile", "--dump-dom", new Uri(page).AbsoluteUri,
        ];
        using var browser = Process.Start(
            new ProcessStartInfo("chromium", arguments) { RedirectStandardOutput = true })!;
        try
        {
            return await browser.StandardOutput.ReadToEndAsync().WaitAsync(TimeSpan.FromMinutes(5));
        }
        finally
        {
            browser.Kill(entireProcessTree: true);
            await browser.WaitForExitAsync();
        }
    }

    private sealed record Measured(
        int TooWide, int Overlaps, int Foreign, string Title, string Finding, int BrokenWords, double GapWidth,
        int Bars);
}
