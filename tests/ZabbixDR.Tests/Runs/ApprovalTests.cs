using ZabbixDR.Tests.Hosting;

namespace ZabbixDR.Tests.Runs;

/// <summary>
/// Approvals with the real ssh-keygen. The plan has no request, so PlanOutdated shows that its approvals were accepted.
/// </summary>
public sealed class ApprovalTests : IDisposable
{
    private const string Setup =
        """
        param($folder, $engine)
        $null = $ExecutionContext.SessionState.Path.SetLocation($folder)
        foreach ($name in 'anna', 'maker', 'stranger') { ssh-keygen -q -t ed25519 -N '' -f $name }
        $keys = 'anna', 'maker' | ForEach-Object { "$_@example.org $([IO.File]::ReadAllText("$folder/$_.pub"))" }
        [IO.File]::WriteAllText("$folder/signers", -join $keys)
        $plan = [ZabbixDR.DrPlan]@{
            Id = '20260314T024512Z-1f3a'; Runbook = 'Test'; Title = 'A test'; Deployment = 'lab'
            CreatedBy = 'maker@host'; Steps = [ZabbixDR.DrPlanStep[]]@()
            ModuleVersion = [Diagnostics.FileVersionInfo]::GetVersionInfo($engine).ProductVersion
        }
        $null = New-DrPlan { Start-TestRecovery $plan } -OutFile plan.json
        function Approve($key) { $null = Approve-DrPlan plan.json -KeyFile $key -Confirm:$false }
        function Edit($old, $new) {
            $file = "$folder/plan.json"
            [IO.File]::WriteAllText($file, ([IO.File]::ReadAllText($file) -replace $old, $new))
        }
        """;

    private const string Invoke = "Invoke-DrPlan plan.json -WhatIf";
    private static readonly string s_released =
        Path.Combine(ModuleSession.RepositoryRoot, "tests", "Released", "0.1.0-3cbae3c", "approval");

    private readonly DirectoryInfo _folder = Directory.CreateTempSubdirectory("zabbixdr-approval-");

    public void Dispose() => _folder.Delete(recursive: true);

    [Theory]
    [InlineData(Invoke, "ApprovalMissing")]
    [InlineData("$plan | Invoke-DrPlan -WhatIf", "ApprovalMissing")]
    [InlineData($"Approve maker; {Invoke}", "ApprovalMissing")]
    [InlineData($"Approve anna; {Invoke}", "PlanOutdated")]
    [InlineData($"Approve maker; Approve anna; {Invoke}", "PlanOutdated")]
    [InlineData($"Approve anna; Edit 'A test' 'Another'; {Invoke}", "ApprovalInvalid")]
    [InlineData($"Approve maker; Edit 'by: maker' 'by: anna'; {Invoke}", "ApprovalInvalid")]
    [InlineData($"Approve anna; Edit '\\z' 'more'; {Invoke}", "PlanFileInvalid")]
    [InlineData("""Edit '"title"' '"title": "Harmless", "title"'; Approve anna""", "PlanFileInvalid")]
    [InlineData("Approve stranger", "SignerUnknown")]
    [InlineData("Approve missing", "SigningFailed")]
    [InlineData($"Approve anna; rm signers; {Invoke}", "AllowedSignersMissing")]
    [InlineData("Start-TestRecovery $plan -Confirm:$false", "ApprovalRequired")]
    public void Only_a_file_that_a_second_person_has_signed_may_run(string script, string error) =>
        Assert.Equal(error, IdOf(Run(Section(), script)));

    [Fact]
    public void The_plan_of_a_command_may_be_seen_without_an_approval() =>
        Assert.Empty(Run(Section(), "Start-TestRecovery $plan -WhatIf").Errors);

    [Fact]
    public void Nobody_can_approve_without_allowed_signers() =>
        Assert.Equal("ApprovalNotConfigured", IdOf(Run("", "Approve anna")));

    [Fact]
    public void An_approval_of_the_first_release_is_verified_but_does_not_cover_the_steps_of_this_one()
    {
        var script = $"cp '{s_released}/allowed_signers' signers; "
            + $"Invoke-DrPlan '{s_released}/EtcdRestore.yaml' -WhatIf";

        Assert.Equal("PlanDrifted", IdOf(Run(Section(), script)));
    }

    private static string IdOf(ScriptRun run) => run.SingleError.FullyQualifiedErrorId.Split(',')[0];

    private string Section() => $"approval: {{ allowedSigners: {_folder.FullName}/signers, required: true }}";

    private ScriptRun Run(string section, string script)
    {
        using var topology = new TopologyFile("lab", section: section);
        using var session = TestCmdlets.Open();
        session.Run("param($path) Connect-DrDeployment $path", topology.Path).Require();
        var engine = Path.Combine(Path.GetDirectoryName(ModuleSession.Manifest)!, "deps", "ZabbixDR.Engine.dll");
        session.Run(Setup, _folder.FullName, engine).Require();
        return session.Run(script);
    }
}
