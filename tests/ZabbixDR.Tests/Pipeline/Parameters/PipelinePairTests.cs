using System.Management.Automation;
using System.Text.RegularExpressions;
using ZabbixDR.Tests.Hosting;
using ZabbixDR.Tests.Views;

namespace ZabbixDR.Tests.Pipeline.Parameters;

/// <summary>Pipes each type of result to each cmdlet. No deployment is connected, so nothing runs.</summary>
public sealed partial class PipelinePairTests
{
    // What a command needs besides its input.
    private static readonly Dictionary<string, string> s_arguments = new()
    {
        ["Export-DrMetric"] = "/none/x",
        ["Export-DrReport"] = "/none/x",
        ["Remove-DrLock"] = "-Reason test",
        ["Restore-PgTable"] = "hosts",
    };

    /// <summary>PipelinePairs.txt has each cmdlet with the results that it takes. It refuses all others.</summary>
    [Fact]
    public void Each_result_is_taken_as_listed_or_refused_in_one_sentence_that_says_what_the_command_takes()
    {
        using var session = ModuleSession.Open();
        var commands = session.Run("Get-Command -Module ZabbixDR").Require().As<CommandInfo>();
        var results = commands.SelectMany(command => command.OutputType).Select(output => output.Type).Distinct()
            .OrderBy(type => type.Name, StringComparer.Ordinal).Select(SampleOf).ToArray();
        var taken = new List<string>();

        foreach (var command in commands.Where(TakesInput).Select(command => command.Name))
        {
            var errors = session.Run(Script(command), [results]).Require().Output.Select(one => $"{one}").ToList();
            Assert.Equal(results.Length, errors.Count);
            taken.AddRange(results.Zip(errors).Where(pair => !IsRefusal(command, pair.Second))
                .Select(pair => $"{command} {pair.First.GetType().Name}{FaultOfBinding(pair.Second)}"));
        }

        var listed = Listed();
        string[] changes =
            [.. listed.Except(taken).Select(pair => $"- {pair}"), .. taken.Except(listed).Select(pair => $"+ {pair}")];
        Assert.True(changes.Length == 0, string.Join('\n', changes));
    }

    [Theory]
    [InlineData(
        "[ZabbixDR.DrNode]@{} | Test-PgRecoveryTarget",
        "Test-PgRecoveryTarget takes a time, a number or a result of Find-PgRecoveryTarget, Get-PgBackRestBackup, "
            + "Get-PgRecoveryWindow, New-PgRestorePoint or Test-PgRecoveryTarget, not this DrNode.")]
    [InlineData(
        "'web01', 'web02' | Undo-ZabbixChange",
        "Undo-ZabbixChange takes a result of Find-PgRecoveryTarget, not the text 'web01'.")]
    [InlineData(
        "@{} | Export-DrReport /none/x", "Export-DrReport takes a result of Test-DrReadiness, not this Hashtable.")]
    [InlineData(
        "[pscustomobject]@{ Id = 'backup.age' } | Send-DrMetric",
        "Send-DrMetric takes a result of Test-DrReadiness, not this PSCustomObject.")]
    [InlineData(
        "1, 2 | Get-DrStatus", "Get-DrStatus takes nothing from the pipeline: run it as a command of its own.")]
    public void A_wrong_pipeline_gets_one_error(string script, string message)
    {
        using var session = ModuleSession.Open();

        var error = session.Run(script).SingleError;

        Assert.Equal(("InputObjectNotBound", message), (error.FullyQualifiedErrorId.Split(',')[0], $"{error}"));
    }

    [Theory]
    [InlineData("Undo-ZabbixChange web01", "Find-PgRecoveryTarget -After 1d -Name 'web01'")]
    [InlineData("Undo-ZabbixChange -Xid 5, 'web 02'", "Find-PgRecoveryTarget -After 1d -Name 'web 02'")]
    [InlineData("'web01', 'web02' | Restore-ZabbixHost -WhatIf", "not connected")]
    [InlineData("[pscustomobject]@{ Xid = 5 }, [pscustomobject]@{ Xid = 6 } | Restore-ZabbixHost", "several objects")]
    [InlineData("5, 6 | ForEach-Object { [pscustomobject]@{ Xid = $_ } } | Restore-ZabbixHost -All", "not connected")]
    [InlineData("Undo-ZabbixChange '48112' -WhatIf", "not connected")]
    [InlineData("Test-PgRecoveryTarget -TargetTime ([ZabbixDR.PgBackRestBackup]@{})", "PgBackRestBackup is not a time")]
    [InlineData("[pscustomobject]@{ Node = 'a' } | Test-DrConfigurationBackup", "mandatory")]
    [InlineData("[ZabbixDR.DrNode]@{ Name = '/x' } | Restore-EtcdSnapshot -WhatIf -Path { $_.Name }", "not connected")]
    [InlineData(
        "$node = [psobject][ZabbixDR.DrNode]@{}; $node.PSObject.Properties.Add([psnoteproperty]::new('Path', '/x')); "
            + "$node | Restore-EtcdSnapshot -WhatIf",
        "not connected")]
    public void No_object_stands_for_its_text_but_the_user_can_say_what_to_take(string script, string said)
    {
        using var session = ModuleSession.Open();

        Assert.Contains(said, $"{session.Run(script).SingleError}", StringComparison.Ordinal);
    }

    [Theory]
    [InlineData("Undo-ZabbixChange", "nothing was undone")]
    [InlineData("Restore-ZabbixHost", "no host was restored")]
    public void An_empty_search_does_not_pass_for_a_restore(string command, string said)
    {
        using var session = ModuleSession.Open();

        var run = session.Run($"@() | {command} -Confirm:$false -WarningAction Stop 6>&1").Require();

        Assert.Contains(said, $"{Assert.Single(run.Output)}", StringComparison.Ordinal);
    }

    [Theory]
    [InlineData("@() | Undo-ZabbixChange -Preview", false)]
    [InlineData("@() | Restore-ZabbixHost -Preview", false)]
    [InlineData("@() | Restore-ZabbixHost -Preview -Confirm", true)]
    [InlineData("$ConfirmPreference = 'Medium'; @() | Restore-ZabbixHost -Preview", true)]
    [InlineData("@() | Restore-ZabbixHost -Preview:$false", true)]
    public void A_preview_needs_a_confirmation_only_on_request(string script, bool isNeeded)
    {
        using var session = ModuleSession.Open();

        var errors = session.Run(script).Errors.Select(error => error.FullyQualifiedErrorId.Split(',')[0]);

        Assert.Equal(isNeeded ? ["NobodyToAnswer"] : [], errors);
    }

    [Fact]
    public void A_wrong_object_among_right_ones_is_one_failed_item()
    {
        using var topology = new TopologyFile();
        using var session = ModuleSession.Open(topology.Path);

        var run = session.Run("'here-1', [datetime]::UtcNow | Get-DrNode");

        Assert.Single(run.Output);
        Assert.Contains("DateTime does not name a node", $"{run.SingleError}", StringComparison.Ordinal);
    }

    [Theory]
    [InlineData("$checks | Where-Object Id -eq node.clock", "node.clock")]
    [InlineData("$checks; $checks", "node.clock node.room")]
    [InlineData("$checks | Where-Object Id -eq none", "")]
    public void Results_of_checks_run_these_checks_again(string given, string ids)
    {
        using var topology = new TopologyFile();
        using var session = ModuleSession.Open(topology.Path);

        var run = session.Run(
            $"$checks = Test-DrReadiness node.clock, node.room; & {{ {given} }} | Test-DrReadiness").Require();

        Assert.Equal(ids, string.Join(' ', run.Output.Select(check => $"{check.Properties["Id"].Value}").Order()));
    }

    // Each text is a label, so that no parameter rejects it for its form.
    private static object SampleOf(Type type) =>
        type == typeof(FileInfo) ? new FileInfo("/none/x") : Sample.Of(type, "20260314-020000F")!;

    private static bool TakesInput(CommandInfo command) => command.ParameterSets.SelectMany(set => set.Parameters)
        .Any(parameter => parameter.ValueFromPipeline || parameter.ValueFromPipelineByPropertyName);

    private static string Script(string command) =>
        $$"""
        param($results)
        $ErrorActionPreference, $ConfirmPreference = 'Stop', 'None'
        foreach ($result in $results) {
            try { $null = $result | {{command}} {{s_arguments.GetValueOrDefault(command)}}; 'done' }
            catch { "$($_.FullyQualifiedErrorId.Split(',')[0]): $_" }
        }
        """;

    private static bool IsRefusal(string command, string error) =>
        Refusal().Match(error) is { Success: true } refusal && refusal.Groups[1].Value == command;

    private static string FaultOfBinding(string error) => BindingError().IsMatch(error) ? $" ({error})" : "";

    private static List<string> Listed() =>
    [
        .. from paragraph in File.ReadAllText(ListPath).Trim().Split("\n\n")
           let parts = paragraph.Split(':')
           from command in Words(parts[0])
           from type in Words(parts[1])
           select $"{command} {type}",
    ];

    private static string ListPath =>
        Path.Combine(ModuleSession.RepositoryRoot, "tests", "ZabbixDR.Tests", "PipelinePairs.txt");

    private static string[] Words(string text) => text.Split([' ', '\n'], StringSplitOptions.RemoveEmptyEntries);

    [GeneratedRegex(@"\A\w+: (\S+) takes (?:an?|the) [^.]+, not this \w+\.\z")]
    private static partial Regex Refusal();

    [GeneratedRegex(@"\A(InputObject|Parameter|Ambiguous|Missing|TargetUnset|TargetTimeUnreadable)")]
    private static partial Regex BindingError();
}
