using System.Globalization;
using System.Management.Automation;
using ZabbixDR.Tests.Hosting;

namespace ZabbixDR.Tests.Pipeline.Parameters;

public sealed class PipedInputTests
{
    [Theory]
    [InlineData("@() | Invoke-TestChange")]
    [InlineData("'x' | Invoke-TestChange")]
    [InlineData("[datetime]::UtcNow | Invoke-TestChange")]
    public void A_pipeline_that_gives_nothing_to_bind_does_nothing(string script) => Assert.Empty(Run(script).Output);

    [Fact]
    public void Without_a_pipeline_the_work_is_done_once() =>
        Assert.Equal(["process 0", "end"], Run("Invoke-TestChange").Require().As<string>());

    [Theory]
    [InlineData("1 | Invoke-TestSingleChange", "process 1", "end")]
    [InlineData("1, 2 | Invoke-TestChange", "process 1", "process 2", "end")]
    public void What_is_piped_is_worked_on(string script, params string[] said) =>
        Assert.Equal(said, Run(script).Require().As<string>());

    [Theory]
    [InlineData("1, 2 | Invoke-TestSingleChange")]
    [InlineData("1, 'x' | Invoke-TestSingleChange")]
    public void A_command_for_the_whole_cluster_takes_one_object_or_none(string script)
    {
        var run = Run(script);

        Assert.Empty(run.Output);
        Assert.Contains(
            run.Errors, error => error.FullyQualifiedErrorId.StartsWith("SeveralInputs,", StringComparison.Ordinal));
    }

    [Theory]
    [InlineData("[IO.DirectoryInfo]'/here-1' | Get-DrNode", "belongs to a node, not this DirectoryInfo")]
    [InlineData("[pscustomobject]@{ Colour = 'red' } | Get-DrNode", "takes the name of a node")]
    [InlineData("[ZabbixDR.DrConfigurationBackup]@{ Path = '/x' } | Get-DrSchedule", "of this module with a Node")]
    [InlineData(
        "$bag = [pscustomobject]@{ Name = 'here-1' }; "
            + "$bag.PSObject.TypeNames.Insert(0, 'Selected.System.IO.DirectoryInfo'); $bag | Get-DrNode",
        "belongs to a node, not this DirectoryInfo")]
    public void An_object_that_is_no_target_names_none(string script, string why)
    {
        using var topology = new TopologyFile();
        using var session = ModuleSession.Open(topology.Path);

        var run = session.Run(script);

        Assert.Empty(run.Output);
        Assert.Contains(why, run.SingleError.Exception.Message, StringComparison.Ordinal);
    }

    [Theory]
    [InlineData("'here-1' | Get-DrNode")]
    [InlineData("Get-DrNode HERE-*")]
    [InlineData("Get-DrNode here-1 | Get-DrNode")]
    [InlineData("(Get-DrTopology).Nodes | Get-DrNode")]
    [InlineData("[pscustomobject]@{ Name = 'here-1' } | Get-DrNode")]
    [InlineData(
        "$bag = [pscustomobject]@{ Name = 'here-1' }; $bag.PSObject.TypeNames.Insert(0, 'Selected.ZabbixDR.DrNode'); "
            + "$bag | Get-DrNode")]
    [InlineData(
        "[Management.Automation.PSSerializer]::Deserialize("
            + "[Management.Automation.PSSerializer]::Serialize((Get-DrNode))) | Get-DrNode")]
    [InlineData("Get-DrNode (Get-DrNode)")]
    [InlineData("Get-DrLock | Get-DrNode")]
    [InlineData("@(Test-DrNode)[0] | Get-DrNode")]
    [InlineData("Get-DrNode here-1, here-9 -ErrorAction SilentlyContinue")]
    public void A_node_is_given_by_its_name_or_as_an_object(string script)
    {
        using var topology = new TopologyFile();
        using var session = ModuleSession.Open(topology.Path);

        Assert.Equal("here-1", Assert.Single(session.Run(script).Output).Properties["Name"].Value);
    }

    // The topology has no services. The error tells that the input was bound.
    [Theory]
    [InlineData("[pscustomobject]@{ Candidate = 'here-1' } | Invoke-PatroniSwitchover -WhatIf", "SectionMissing")]
    [InlineData("[pscustomobject]@{ Member = 'here-1' } | Save-EtcdSnapshot -Directory /none", "SectionMissing")]
    [InlineData("[pscustomobject]@{ Endpoint = 'here-1' } | Save-EtcdSnapshot", "SectionMissing")]
    [InlineData("[pscustomobject]@{ Node = 'here-1' } | Remove-EtcdMember -WhatIf", "SectionMissing")]
    [InlineData("Get-DrLock | Remove-EtcdMember -WhatIf", "ParameterArgumentTransformationError")]
    [InlineData("[pscustomobject]@{ Repository = 2 } | Get-PgBackRestBackup", "SectionMissing")]
    [InlineData("[pscustomobject]@{ Id = 'none' } | Resume-DrRun -WhatIf", "RunNotFound")]
    public void An_object_of_the_user_binds_by_the_name_of_its_property(string script, string error)
    {
        using var topology = new TopologyFile();
        using var session = ModuleSession.Open(topology.Path);

        Assert.Equal(error, session.Run(script).SingleError.FullyQualifiedErrorId.Split(',')[0]);
    }

    // The errors tell what was understood: the newest archive, this archive, or neither.
    [Theory]
    [InlineData("'here-1'", "ConfigurationArchiveMissing")]
    [InlineData("Get-DrNode here-1", "ConfigurationArchiveMissing")]
    [InlineData("[pscustomobject]@{ Name = 'here-1' }", "ConfigurationArchiveMissing")]
    [InlineData("[ZabbixDR.DrConfigurationBackup]@{ Path = '/none/x' }", "FileFailed")]
    [InlineData("[IO.FileInfo]'/none/x'", "FileFailed")]
    [InlineData("[datetime]::UtcNow", "InputObjectNotBound")]
    public void Configuration_is_compared_and_restored_by_node_or_by_archive(string given, string error)
    {
        using var topology = new TopologyFile(section: "configuration: { directory: /none }");
        using var session = ModuleSession.Open(topology.Path);
        foreach (var command in new[] { "Compare-DrConfiguration", "Restore-DrConfiguration -WhatIf" })
        {
            var run = session.Run($"{given} | {command}");

            Assert.Equal(error, run.SingleError.FullyQualifiedErrorId.Split(',')[0]);
        }
    }

    [Fact]
    public void A_restore_for_a_pattern_that_fits_no_node_is_an_error()
    {
        using var topology = new TopologyFile(section: "configuration: { directory: /none }");
        using var session = ModuleSession.Open(topology.Path);

        var run = session.Run("Restore-DrConfiguration nosuch* -WhatIf");

        Assert.Equal("NodeNotInTopology", run.SingleError.FullyQualifiedErrorId.Split(',')[0]);
    }

    [Fact]
    public void A_name_that_no_node_has_is_an_error_of_its_own()
    {
        using var topology = new TopologyFile();
        using var session = ModuleSession.Open(topology.Path);

        var run = session.Run("Get-DrNode here-9, here-1, nosuch*");

        Assert.Single(run.Output);
        Assert.Null(run.Terminated);
        Assert.Equal(
            ("NodeNotInTopology", ErrorCategory.ObjectNotFound),
            (run.SingleError.FullyQualifiedErrorId.Split(',')[0], run.SingleError.CategoryInfo.Category));
    }

    [Fact]
    public void A_command_that_changes_nodes_refuses_all_of_them_for_one_unknown_name()
    {
        using var topology = new TopologyFile();
        using var session = ModuleSession.Open(topology.Path);

        var run = session.Run("Mount-PgBackRestRepository here-1, here-9 -Confirm:$false");

        Assert.StartsWith("NodeNotInTopology,", run.SingleError.FullyQualifiedErrorId, StringComparison.Ordinal);
    }

    // The errors tell what was understood: a node of the topology, or another one.
    [Theory]
    [InlineData("'here-1' | {0}", "NodeWithoutJobs")]
    [InlineData("{0} here-1", "NodeWithoutJobs")]
    [InlineData("{0} here-9", "NodeNotInTopology")]
    [InlineData("[ZabbixDR.DrSchedule]@{{ Node = 'here-1'; Job = 'Verify' }} | {0}", "NodeWithoutJobs")]
    [InlineData("[ZabbixDR.DrSchedule]@{{ Node = 'here-9'; Job = 'Verify' }} | {0}", "NodeNotInTopology")]
    [InlineData("[ZabbixDR.DrLock]@{{ Node = 'here-1' }} | {0}", "InputObjectNotBound")]
    public void Schedules_are_changed_by_node_or_by_job(string script, string error)
    {
        using var topology = new TopologyFile();
        // No job runs on a node that is neither this machine nor has pgBackRest.
        File.WriteAllText(topology.Path, File.ReadAllText(topology.Path).Replace("local,", "nowhere.invalid,"));
        using var session = ModuleSession.Open(topology.Path);
        foreach (var command in new[] { "Install-DrSchedule", "Uninstall-DrSchedule" })
        {
            var run = session.Run(string.Format(CultureInfo.InvariantCulture, script, command) + " -WhatIf");
            Assert.Equal(error, run.SingleError.FullyQualifiedErrorId.Split(',')[0]);
        }
    }

    [Fact]
    public void A_kept_directory_is_given_by_its_node_and_path()
    {
        using var session = ModuleSession.Open();

        var kept = session.Run(
            "foreach ($one in [ZabbixDR.PgKeptData[]]'pg-siteA:/data.before-1') { $one.Node, $one.Path }");

        Assert.Equal(["pg-siteA", "/data.before-1"], kept.Require().As<string>());
    }

    [Theory]
    [InlineData("$path")]
    [InlineData("([IO.FileInfo]$path)")]
    [InlineData("$connected")]
    [InlineData("$read")]
    [InlineData(
        "([Management.Automation.PSSerializer]::Deserialize("
            + "[Management.Automation.PSSerializer]::Serialize($connected)))")]
    public void A_topology_is_given_by_its_path_or_as_an_object(string given)
    {
        using var topology = new TopologyFile("there");
        using var session = ModuleSession.Open();

        var run = session.Run(
            "param($path) $connected = Connect-DrDeployment $path; $read = Get-DrTopology; Disconnect-DrDeployment; "
            + $"(Get-DrTopology -Topology {given}).Name",
            topology.Path);

        Assert.Equal(["there"], run.Require().As<string>());
    }

    [Theory]
    [InlineData("Invoke-TestQuestion -Confirm")]
    [InlineData("Invoke-TestQuestion -Confirm -NothingToChange")]
    [InlineData("$ConfirmPreference = 'Medium'; Invoke-TestQuestion")]
    public void What_would_ask_fails_where_nobody_can_answer_even_if_there_is_nothing_to_change(string script) =>
        Assert.StartsWith("NobodyToAnswer,", Run(script).SingleError.FullyQualifiedErrorId, StringComparison.Ordinal);

    [Fact]
    public void A_wrong_name_is_reported_before_a_missing_confirmation()
    {
        using var topology = new TopologyFile();
        using var session = ModuleSession.Open(topology.Path);

        var run = session.Run("Restore-DrConfiguration typo");

        Assert.StartsWith("NodeNotInTopology,", run.Errors[0].FullyQualifiedErrorId, StringComparison.Ordinal);
    }

    [Theory]
    [InlineData("Invoke-TestQuestion -Confirm:$false")]
    [InlineData("Invoke-TestQuestion -WhatIf")]
    [InlineData("$ConfirmPreference = 'None'; Invoke-TestQuestion")]
    [InlineData(
        "function Set-Thing { [CmdletBinding(SupportsShouldProcess)] param() Invoke-TestQuestion }; "
            + "$ConfirmPreference = 'Medium'; Set-Thing -Confirm:$false")]
    [InlineData("Invoke-TestQuestion")]
    public void What_would_not_ask_continues(string script) => Run(script).Require();

    private static ScriptRun Run(string script)
    {
        using var session = TestCmdlets.Open();
        return session.Run(script);
    }

    [Theory]
    [InlineData("Test-DrSurvival {0}")]
    [InlineData("Test-DrSurvival 'site {0}'")]
    [InlineData("Test-DrSurvival 'site *' | Test-DrSurvival")]
    public void A_loss_is_named_as_the_command_prints_it(string script)
    {
        using var topology = new TopologyFile();
        using var session = ModuleSession.Open(topology.Path);
        var site = session.Run("(Get-DrTopology).Sites[0].Name").Require().As<string>().Single();

        var found = session.Run($"({script.Replace("{0}", site, StringComparison.Ordinal)}).Lost");

        Assert.Equal([$"site {site}"], found.Require().As<string>());
    }
}
