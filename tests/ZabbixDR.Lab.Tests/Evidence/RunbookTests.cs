namespace ZabbixDR.Lab.Tests;

/// <summary>The runbook on paper.</summary>
[Collection(LabTestGroup.Name)]
public sealed class RunbookTests(LabFixture fixture) : IDisposable
{
    private readonly string _folder = Directory.CreateTempSubdirectory("zabbixdr-runbook-").FullName;

    public void Dispose() => Directory.Delete(_folder, recursive: true);

    [Fact]
    public async Task It_has_the_commands_of_this_deployment_but_no_secret()
    {
        var canaries = await Canaries.OfAsync(fixture.Lab);

        var run = fixture.Session.Run("param($d) Export-DrRunbook $d -WarningAction Stop", _folder).Require();

        Assert.Contains(run.As<FileInfo>(), file => file.Name == "runbook.html");
        var html = await File.ReadAllTextAsync(Path.Combine(_folder, "runbook.html"));
        Assert.DoesNotContain("No commands for", html, StringComparison.Ordinal);
        Assert.DoesNotContain("{{", html, StringComparison.Ordinal);
        Assert.Empty(canaries.In(html));
        foreach (var host in fixture.Lab.Hosts)
        {
            Assert.Contains(host.Name, html, StringComparison.Ordinal);
        }

        Assert.Contains(
            fixture.Lab.Plan.Generation.IsReference ? "force-new-cluster: true" : "ETCD_FORCE_NEW_CLUSTER",
            await File.ReadAllTextAsync(Path.Combine(_folder, "site-B-lost.md")),
            StringComparison.Ordinal);
        Assert.Equal(
            "RunbookExists",
            fixture.Session.Run("param($d) Export-DrRunbook $d", _folder).SingleError
                .FullyQualifiedErrorId.Split(',')[0]);
    }

    [Fact]
    [Trait("Category", "Extended")]
    public async Task The_printed_recoveries_stop_at_a_changed_segment_before_they_restore()
    {
        const string ChangeSegment =
            """
            file=$(find /mnt/backup/pgbackrest/archive -type f -name '????????????????????????-*' | sort | tail -n 1)
            at=$(($(stat -c %s "$file") / 2))
            byte=$(od -An -tu1 -j "$at" -N 1 "$file")
            printf "\\$(printf %o $((byte ^ 1)))" | dd of="$file" bs=1 seek="$at" conv=notrunc status=none
            """;
        const string Prepare = "param($d) Export-DrRunbook $d; Invoke-PgBackRestBackup Full -Confirm:$false";
        fixture.Session.Run(Prepare, _folder).Require();
        await VerifyAsync("everything-lost");
        await VerifyAsync("data-deleted");
        try
        {
            await fixture.Lab.ExecCheckedAsync(
                "pg-siteA", "runuser", "-u", "postgres", "--", "sh", "-ec", $"cd /; {ChangeSegment}");

            foreach (var page in new[] { "everything-lost", "data-deleted" })
            {
                var stop = await Assert.ThrowsAsync<LabException>(() => VerifyAsync(page));
                Assert.Contains("status: error", stop.Message, StringComparison.Ordinal);
            }
        }
        finally
        {
            await fixture.Lab.ResetAsync();
        }
    }

    private Task VerifyAsync(string page)
    {
        var step = File.ReadAllText(Path.Combine(_folder, $"{page}.md")).Split("\n### ")
            .Single(text => text.Split('\n')[0].EndsWith("Verify the repository", StringComparison.Ordinal));
        var typist = new Typist(
            (host, argv, limit, input) => fixture.Lab.ExecAsync(host, argv, limit, input),
            $"### {step}",
            (_, _) => "",
            _ => { })
        {
            Primary = "pg-siteA",
        };
        return typist.UntilAsync();
    }
}
