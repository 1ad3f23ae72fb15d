using System.Text.Json;

namespace ZabbixDR.Lab;

/// <summary>A result of Test-DrReadiness with the status Warn, Fail or Error.</summary>
internal sealed record ReadinessRow(string Status, string Id, string? Node, string Finding)
{
    /// <summary>The row without its numbers, which change on a healthy deployment too.</summary>
    public string Key => string.Concat($"{Status} {Id} {Node} {Finding}".Where(letter => !char.IsAsciiDigit(letter)));

    public static async Task<ReadinessRow[]> ReadAsync(OperatorShell shell, params IEnumerable<string> ids)
    {
        var rows = await shell.ListAsync($"Test-DrReadiness {string.Join(',', ids.Distinct())} "
            + "| Where-Object Status -in Warn, Fail, Error | Select-Object Status, Id, Node, Finding");
        return [.. rows.Select(row => row.Deserialize<ReadinessRow>()!)];
    }

    /// <summary>Whether it names the cell's host or service, and the cause.</summary>
    public bool Names(FaultCell cell, string host)
    {
        var text = $"{Id} {Node} {Finding}".ReplaceLineEndings(" ");
        return cell.NamesService(text, host) && FaultCell.Matches(text, cell.LatentCause);
    }

    public override string ToString() => $"{Status} {Id} {Node}: {Finding}";
}
