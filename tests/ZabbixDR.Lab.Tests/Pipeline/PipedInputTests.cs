using System.Collections;
using System.Globalization;
using System.Management.Automation;
using System.Reflection;

namespace ZabbixDR.Lab.Tests;

/// <summary>
/// Each changing command is given each sort of object over the pipeline, with every parameter set. The deployment is
/// the real one; beneath the module a recorder notes and refuses every change.
/// </summary>
[Collection(LabTestGroup.Name)]
public sealed class PipedInputTests : IAsyncLifetime
{
    // What is piped, and what it names: nodes, or a member of etcd by its id.
    private const string Inputs =
        """
        $replica = @((Get-PatroniCluster).Members | Where-Object Role -ne Leader)[0]
        $member = Get-EtcdMember etcd-3
        $selected = [pscustomobject]@{ Name = $replica.Name }
        $selected.PSObject.TypeNames.Insert(0, 'Selected.ZabbixDR.DrNode')
        function Input($kind, $objects, $names = @()) { [pscustomobject]@{ Kind = $kind; Objects = @($objects); Names = [string[]]@($names) } }
        Input 'nothing' @()
        Input 'null' @($null)
        Input 'date' ([datetime]::UtcNow)
        Input 'number' 5
        Input 'file' ([IO.FileInfo]"/tmp/$($replica.Name)")
        Input 'process' ([Diagnostics.Process]::GetCurrentProcess())
        Input 'table' @{}
        Input 'bag' ([pscustomobject]@{ Colour = 'red' })
        Input 'stranger' 'pg-siteX'
        Input 'check' (@(Test-DrNode $replica.Name)[0])
        Input 'window' (@(Get-PgRecoveryWindow)[0])
        Input 'lock' (Get-DrLock etcd-1) 'etcd-1'
        Input 'name' $replica.Name $replica.Name
        Input 'node' (Get-DrNode $replica.Name) $replica.Name
        Input 'selected' $selected $replica.Name
        Input 'replica' $replica $replica.Name
        Input 'member' $member $member.Id, $member.Node
        Input 'cluster' (Get-PatroniCluster)
        Input 'snapshot' (Save-EtcdSnapshot -Confirm:$false)
        Input 'set' (Get-PgBackRestBackup -Latest)
        """;

    // What is meant to change the cluster as a whole, or what is stored for it.
    private static readonly (string Command, string Kind)[] s_forTheCluster =
    [
        ("Restore-PgPointInTime", "set"), ("Invoke-PgRestoreDrill", "set"), ("Remove-PgBackRestBackup", "set"),
        ("Restore-PgTable", "set"),
        ("Restore-PgPointInTime", "window"), ("Invoke-PgRestoreDrill", "window"), ("Restore-PgTable", "window"),
        ("Restore-EtcdSnapshot", "snapshot"), ("New-DrPlan", "snapshot"),
        ("Export-DrReport", "check"),
        ("Invoke-PatroniSwitchover", "name"), ("Invoke-PatroniSwitchover", "node"),
        ("Invoke-PatroniSwitchover", "selected"), ("Invoke-PatroniSwitchover", "replica"),
        ("Suspend-PatroniCluster", "cluster"), ("Resume-PatroniCluster", "cluster"),
        ("Set-PatroniConfiguration", "cluster"),
    ];

    private readonly ModuleSession _session = TestCmdlets.Open();
    private readonly TwoSiteLab _lab;
    private readonly string _topology;
    private readonly string _snapshots;
    private readonly ArrayList _changes = [];

    public PipedInputTests(LabFixture fixture)
    {
        _lab = fixture.Lab;
        _snapshots = Directory.CreateTempSubdirectory("zabbixdr-piped-").FullName;
        _topology = fixture.TopologyWith("directory: etcd-snapshots", $"directory: {_snapshots}");
        _session.Run("param($t, $c) Connect-TestRecorder $t $c", _topology, _changes).Require();
    }

    // The recorder reaches Patroni directly.
    public async ValueTask InitializeAsync() => await _lab.SetFirewallAsync(isOpen: true);

    public async ValueTask DisposeAsync()
    {
        await _lab.SetFirewallAsync(isOpen: false);
        _session.Dispose();
        Directory.Delete(_snapshots, recursive: true);
    }

    [Fact]
    [Trait("Category", "Extended")]
    public void A_changing_command_changes_what_the_pipeline_names_and_nothing_else()
    {
        var inputs = _session.Run(Inputs).Require().Output;
        var breaches = new List<string>();
        var changed = new HashSet<(string Command, string Kind)>();
        foreach (var (command, parameters) in ChangingCommands())
        {
            foreach (var input in inputs.Where(
                input => !s_forTheCluster.Contains((command, (string)input.Properties["Kind"].Value))))
            {
                var kind = (string)input.Properties["Kind"].Value;
                var names = (string[])input.Properties["Names"].Value;
                _changes.Clear();
                var agreed = Agreed(command, parameters, input.Properties["Objects"].Value);
                if (_changes.Count > 0)
                {
                    changed.Add((command, kind));
                }

                // A run takes the lock of all nodes, whichever it changes, and releases it.
                var strange = _changes.Cast<string>()
                    .Where(change => !change.EndsWith(" of the lock", StringComparison.Ordinal))
                    .Where(change => !names.Contains(change.Split(':')[0]));
                var found = names.Length == 0 ? strange.Concat(agreed) : strange;
                breaches.AddRange(found.Select(what => $"{kind} | {command} {Show(parameters)}: {what}"));
            }
        }

        Assert.Empty(breaches);

        // What was named was reached.
        Assert.Superset(
            new HashSet<(string, string)>
            {
                ("Install-PgBackRestConfiguration", "node"), ("Reset-PatroniMember", "replica"),
                ("Restart-PatroniMember", "name"), ("Remove-EtcdMember", "member"),
            },
            changed);
    }

    [Fact]
    public void Of_several_healthy_voters_none_is_removed()
    {
        var refused = _session.Run("Get-EtcdMember | Remove-EtcdMember -Force -Confirm:$false").SingleError;

        Assert.StartsWith("EtcdVotersHealthy,", refused.FullyQualifiedErrorId, StringComparison.Ordinal);
        Assert.Empty(_changes);
    }

    /// <summary>Runs a command on piped objects, and gives what it was allowed to do.</summary>
    private IReadOnlyList<string> Agreed(string command, Hashtable parameters, object piped) =>
        [.. _session.Run(
            "param($piped, $command, $parameters) $piped | & $command @parameters -Confirm:$false -Verbose *>&1",
            piped,
            command,
            parameters)
            .Output.Select(item => item.BaseObject).OfType<VerboseRecord>().Select(said => said.Message)
            .Where(said => said.StartsWith("Performing the operation", StringComparison.Ordinal))];

    /// <summary>
    /// All that support ShouldProcess, once for each parameter set, with what that demands beside the pipeline.
    /// </summary>
    private IEnumerable<(string Command, Hashtable Parameters)> ChangingCommands() =>
        from command in _session.Run("Get-Command -Module ZabbixDR").Require().As<CmdletInfo>()
        where command.ImplementingType.GetCustomAttribute<CmdletAttribute>()!.SupportsShouldProcess
        from set in command.ParameterSets
        select (
            command.Name,
            new Hashtable(set.Parameters.Where(IsNeeded).ToDictionary(parameter => parameter.Name, Sample)));

    // Force, so that no second question stands before the change; a rule, since a removal without
    // one is refused at once.
    private static bool IsNeeded(CommandParameterInfo parameter) =>
        (parameter.IsMandatory && !parameter.ValueFromPipeline && !parameter.ValueFromPipelineByPropertyName)
        || parameter.Name is "Force" or "OlderThan" or "IncludeLeader";

    private static object Sample(CommandParameterInfo parameter) => parameter.ParameterType switch
    {
        var type when type == typeof(SwitchParameter) => true,
        var type when type == typeof(TimeSpan?) => TimeSpan.Zero,
        var type when type == typeof(uint) => 1000,
        var type when (type.GetElementType() ?? type) is { IsEnum: true } values => Enum.GetValues(values).GetValue(0)!,
        var type when type == typeof(Hashtable) || type == typeof(Hashtable[]) => new Hashtable(),
        _ when parameter.Name.EndsWith("Time", StringComparison.Ordinal) =>
            DateTimeOffset.UtcNow.ToString("o", CultureInfo.InvariantCulture),
        _ when parameter.Name.EndsWith("Lsn", StringComparison.Ordinal) => "0/3000000",
        _ => "test",
    };

    private static string Show(Hashtable parameters) =>
        string.Join(' ', parameters.Keys.Cast<string>().Select(name => $"-{name}"));
}
