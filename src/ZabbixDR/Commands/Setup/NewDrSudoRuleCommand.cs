using ZabbixDR.Engine.Setup;

namespace ZabbixDR.Commands.Setup;

/// <summary>
/// Creates the privileges of a login user on the nodes: sudo rules, the program that they allow, and SQL.
/// </summary>
/// <remarks>
/// <para>It installs nothing. On each node in Nodes, copy Content to Path (owner root, mode 0440). For the Observe
/// profile, also copy Program to ProgramPath (owner root, mode 0755). Run Sql once on the primary. Repeat this after
/// each upgrade of the module.</para>
/// <para>The Observe profile is for monitoring and pipelines. It has the privileges that the Get- and Test- commands
/// need. Its sudo rules allow one program that runs only fixed queries, and its database role can read the state of the
/// server. Users who only monitor need this role as postgres.monitorUser in their topology file.</para>
/// <para>The Operate profile allows everything. A user who can restore is equivalent to root on the nodes.</para>
/// </remarks>
/// <example>
/// <code>New-DrSudoRule | Format-List</code>
/// <para>Shows both profiles for the login user of the topology.</para>
/// </example>
/// <example>
/// <code>
/// $rule = New-DrSudoRule -Profile Observe -User monitor
/// $rule.Content | Set-Content monitor.sudoers -NoNewline
/// $rule.Program | Set-Content zabbixdr-monitor -NoNewline
/// $rule.Sql | Set-Content monitor.sql -NoNewline
/// </code>
/// <para>Writes the files for a user named monitor. Check the first one with visudo -cf, then install them.</para>
/// </example>
/// <seealso cref="Checks.TestDrNodeCommand"/>
/// <seealso cref="NewDrTopologyCommand"/>
[Cmdlet(VerbsCommon.New, "DrSudoRule")]
[OutputType(typeof(DrSudoRule))]
public sealed class NewDrSudoRuleCommand : DeploymentCmdlet
{
    /// <summary>Profiles to create. Default: both profiles.</summary>
    [Parameter(Position = 0)]
    public DrRightsProfile[] Profile { get; set; } = [DrRightsProfile.Observe, DrRightsProfile.Operate];

    /// <summary>Login user. Default: access.user of the topology.</summary>
    [Parameter]
    [ValidateNotNullOrEmpty]
    public string? User { get; set; }

    /// <inheritdoc/>
    protected override Task EndAsync(CancellationToken cancellation)
    {
        foreach (var profile in Profile)
        {
            WriteObject(WriteSudoRules.For(Deployment, profile, User));
        }

        return Task.CompletedTask;
    }
}
