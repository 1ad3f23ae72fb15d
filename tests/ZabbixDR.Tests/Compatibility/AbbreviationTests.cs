using System.Management.Automation;
using ZabbixDR.Tests.Hosting;

namespace ZabbixDR.Tests.Compatibility;

/// <summary>PowerShell accepts each unique prefix of a parameter, so a new parameter can break a script.</summary>
public sealed class AbbreviationTests
{
    // Two releases gave these different meanings. They have that of 1.0.0.
    private static readonly string[] s_contested =
    [
        "Backup-DrConfiguration -de: Debug is Directory", "Find-PgRecoveryTarget -name: NamesFrom is Name",
        "Reset-PatroniMember -d: Debug is DiscardWal", "Restore-PgPointInTime -time: TimeZone is TargetTime",
        "Save-EtcdSnapshot -de: Debug is Directory",
    ];

    // The cmdlet passes these on: -V to -Verbose, and a number in -TargetTime to the timeline.
    private static readonly string[] s_passedOn =
    [
        "Restore-DrCluster -targettime: TargetTimeline is TargetTime",
        "Restore-ZabbixHost -v: ValuesOnly is V", "Restore-ZabbixHost -v: Verbose is V",
        "Undo-ZabbixChange -v: ValuesOnly is V", "Undo-ZabbixChange -v: Verbose is V",
    ];

    [Fact]
    public void No_abbreviation_that_a_release_accepted_means_another_parameter()
    {
        using var session = ModuleSession.Open();
        var commands = session.Run("(Get-Module ZabbixDR).ExportedCommands.Values").Require().As<CommandInfo>();
        var folder = Path.Combine(ModuleSession.RepositoryRoot, "tests", "Released");

        var changed =
            from file in Directory.GetFiles(folder, "surface.txt", SearchOption.AllDirectories)
            from paragraph in File.ReadAllText(file).Split("\n\n")
            let lines = paragraph.Split('\n', StringSplitOptions.TrimEntries)
            join command in commands on lines[0] equals command.Name
            from accepted in Accepted(command, lines)
            select (command, accepted.Prefix, accepted.Meant) into use
            group use by use into same
            let now = Resolve(same.Key.command, same.Key.Prefix)
            where now != same.Key.Meant && now != "ambiguous"
            select $"{same.Key.command} -{same.Key.Prefix}: {same.Key.Meant} is {now}";

        Assert.Equal(string.Join('\n', s_contested.Concat(s_passedOn).Order()), string.Join('\n', changed.Order()));
    }

    // As in PowerShell's MergedCommandParameterMetadata: a whole name wins, and then a parameter of the cmdlet itself.
    private static IEnumerable<(string Prefix, string Meant)> Accepted(CommandInfo command, string[] surface) =>
        from parameter in command.Parameters.Values
        let isCommon = Cmdlet.CommonParameters.Contains(parameter.Name)
        let rank = isCommon || Cmdlet.OptionalCommonParameters.Contains(parameter.Name) ? 2 : 1
        from spelling in parameter.Aliases.Append(parameter.Name)
        where isCommon || surface.Contains($"parameter -{spelling}")
        from length in Enumerable.Range(1, spelling.Length)
        group (Rank: length == spelling.Length ? 0 : rank, parameter.Name) by spelling[..length].ToLowerInvariant()
        into fitting
        let best = fitting.Distinct().GroupBy(one => one.Rank, one => one.Name).MinBy(same => same.Key)!
        where best.Count() == 1
        select (fitting.Key, best.Single());

    private static string Resolve(CommandInfo command, string prefix)
    {
        try
        {
            return ((command as AliasInfo)?.ResolvedCommand ?? command).ResolveParameter(prefix).Name;
        }
        catch (ParameterBindingException)
        {
            return "ambiguous";
        }
    }
}
