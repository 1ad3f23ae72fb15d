using ZabbixDR.Tests.Hosting;

namespace ZabbixDR.Tests.Compatibility;

/// <summary>What scripts of the first release do, as far as a list of names cannot show it.</summary>
public sealed class FormerScriptTests
{
    [Theory]
    [InlineData("(Get-DrLock).IsLease; Remove-DrLock here-1 -Lease -Reason old -Confirm:$false", "False")]
    public void Old_properties_and_types_have_their_values(string script, string expected) =>
        Assert.Equal(expected, string.Join(' ', Run(script).Require().Output));

    // The topology has no services. The error tells that the input was bound, and which command it has reached.
    [Theory]
    [InlineData("[pscustomobject]@{ Candidate = 'here-1' } | Invoke-PatroniSwitchover -WhatIf", "SectionMissing")]
    [InlineData("[pscustomobject]@{ Member = 'here-1' } | Save-EtcdSnapshot -Destination /none", "SectionMissing")]
    [InlineData("[pscustomobject]@{ Endpoint = 'here-1' } | Save-EtcdSnapshot", "SectionMissing")]
    [InlineData("[pscustomobject]@{ Node = 'here-1' } | Remove-EtcdMember -WhatIf", "SectionMissing")]
    [InlineData("Get-DrLock | Remove-EtcdMember -WhatIf", "ParameterArgumentTransformationError")]
    [InlineData("[pscustomobject]@{ Repository = 2 } | Get-PgBackRestBackup", "SectionMissing")]
    [InlineData("[pscustomobject]@{ Id = 'none' } | Resume-DrRun -WhatIf", "RunNotFound")]
    [InlineData("Get-EtcdSnapshot 'etcd-02:00.db'", "SectionMissing")]
    [InlineData("New-DrPlan -EtcdQuorum -Survivor here-1 -Fenced here-1 -SurvivorOnly", "EtcdSurvivorUnknown")]
    [InlineData("New-DrPlan -UndoRun none", "RunNotFound")]
    [InlineData("New-DrPlan -EtcdFresh -ForceRestore", "FreshNeedsPatroni")]
    [InlineData("[IO.FileInfo](Get-DrTopology).Path | New-DrPlan", "SnapshotNotRestorable")]
    public void Old_input_is_bound(string script, string error) =>
        Assert.Equal(error, Run(script).SingleError.FullyQualifiedErrorId.Split(',')[0]);

    // An alias would take the timeline of a piped backup set for that of the target.
    [Fact]
    public void Timeline_is_never_taken_from_the_pipeline() => Assert.Equal(
        [false],
        Run("(Get-Command Restore-PgPointInTime).ResolveParameter('Timeline').ParameterSets.Values"
            + ".ValueFromPipelineByPropertyName").Require().As<bool>());

    private static ScriptRun Run(string script)
    {
        using var topology = new TopologyFile();
        using var session = ModuleSession.Open(topology.Path);
        return session.Run(script);
    }
}
