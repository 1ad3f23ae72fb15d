using System.Text.RegularExpressions;

namespace ZabbixDR.Lab.Tests;

/// <summary>What differs between the Patroni clusters of the labs.</summary>
internal static class LabPatroni
{
    /// <summary>The lab's topology with other settings under patroni.rest.</summary>
    public static string TopologyWithRest(this LabFixture fixture, string settings) => fixture.TopologyWith(
        Regex.Match(File.ReadAllText(fixture.Lab.TopologyFile), "port: 8008(\n    .*)+").Value, settings);

    /// <summary>The script that an operator runs when a former primary returns that Patroni cannot rewind.</summary>
    public static string Rejoin(TwoSiteLab lab) => !lab.Plan.Generation.IsReference ? "" :
        """
        foreach ($attempt in 1..60) {
            $cluster = try { Get-PatroniCluster } catch { $null }
            # A lease outlasts etcd's outage. It may name a member that runs as a standby and will lose the election.
            $isLed = $cluster -and $cluster.Members.Where{ $_.IsPrimary -and $_.Name -eq $cluster.Leader }
            if ($isLed -and -not $cluster.Members.Where{ -not $_.IsAnswering }) { break }
            [Threading.Thread]::Sleep(2000)
        }
        $cluster.Members.Where{ $_.Name -ne $cluster.Leader -and $_.State -ne 'Streaming' } |
            Reset-PatroniMember -Force -DiscardWal -Wait -Confirm:$false | Out-Null
        """;
}
