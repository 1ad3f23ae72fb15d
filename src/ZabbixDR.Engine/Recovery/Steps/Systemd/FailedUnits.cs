using ZabbixDR.Engine.Configuration.Compare;
using ZabbixDR.Engine.Nodes.Units;

namespace ZabbixDR.Engine.Recovery.Steps.Systemd;

/// <summary>Finds the units that were started and do not run, with their last errors.</summary>
internal static class FailedUnits
{
    public static async Task<List<string>> FindAsync(
        INode node, IReadOnlyList<string> units, CancellationToken cancellation)
    {
        var shown = units.Count == 0
            ? []
            : await UnitProperties.ReadAsync(node, units, "ActiveState", cancellation).ConfigureAwait(false);
        return [.. units.Where((_, index) => shown[index]["ActiveState"] is not ("active" or "reloading"))];
    }

    /// <summary>Says that the units do not run, and quotes their logs.</summary>
    public static async Task<string> DescribeAsync(
        INode node, IEnumerable<string> units, CancellationToken cancellation)
    {
        return string.Join("; ", await Task.WhenAll(units.Select(DescribeOneAsync)).ConfigureAwait(false));

        // After some restarts, the last lines about a unit are all systemd's. They count only if it wrote none itself.
        async Task<string> DescribeOneAsync(string unit)
        {
            var lines = await ReadLogAsync($"_SYSTEMD_UNIT={unit}").ConfigureAwait(false) is [_, ..] own
                ? own
                : await ReadLogAsync($"--unit={unit}").ConfigureAwait(false);
            var log = SafeText.Of(string.Join(" / ", SecretText.Of(lines)));
            return log.Length == 0 ? $"{unit} is not running" : $"{unit} is not running ({log})";
        }

        async Task<IReadOnlyList<string>> ReadLogAsync(string match)
        {
            var read = new ObservingCommand("journalctl", "--quiet", "--output=cat", "--lines=3", match)
            {
                User = "root",
                AcceptedExitCodes = [0, 1],
            };
            return (await node.RunAsync(read, cancellation).ConfigureAwait(false)).Lines;
        }
    }
}
