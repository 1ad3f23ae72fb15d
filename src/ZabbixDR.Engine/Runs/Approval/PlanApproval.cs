namespace ZabbixDR.Engine.Runs.Approval;

/// <summary>An approval in a plan file: a YAML document after the plan.</summary>
/// <param name="At">The time, by the clock of the approver.</param>
/// <param name="By">The principal in the allowed signers file. Only the signature proves it.</param>
/// <param name="Signature">The SSH signature of the plan and the time, as ssh-keygen writes it.</param>
internal sealed partial record PlanApproval(DateTimeOffset At, string By, string Signature)
{
    /// <summary>What is signed: the plan, and the first two lines of the approval.</summary>
    public static byte[] Message(byte[] plan, DateTimeOffset at) => [.. plan, .. Encoding.ASCII.GetBytes(Head(at))];

    public byte[] ToBytes()
    {
        var lines = Signature.Split('\n', StringSplitOptions.RemoveEmptyEntries).Select(line => $"  {line}\n");
        return Encoding.ASCII.GetBytes($"{Head(At)}by: {By}\nsignature: |\n{string.Concat(lines)}");
    }

    /// <summary>Reads the approvals that follow a plan.</summary>
    /// <exception cref="InvalidDataException">Something else follows it.</exception>
    public static IReadOnlyList<PlanApproval> ReadAll(byte[] content)
    {
        var approvals = Written().Matches(Encoding.ASCII.GetString(content)).Select(Read).ToList();
        return approvals.SelectMany(approval => approval.ToBytes()).SequenceEqual(content)
            ? approvals
            : throw new InvalidDataException("the text after the plan is not an approval of Approve-DrPlan");
    }

    private static PlanApproval Read(Match match)
    {
        var signature = string.Concat(match.Groups["line"].Captures.Select(line => line.Value + "\n"));
        return DateTimeOffset.TryParseExact(
            match.Groups["at"].Value, "O", CultureInfo.InvariantCulture, DateTimeStyles.None, out var at)
            ? new PlanApproval(at, match.Groups["by"].Value, signature)
            : throw new InvalidDataException("an approval has no valid time");
    }

    private static string Head(DateTimeOffset at) =>
        string.Create(CultureInfo.InvariantCulture, $"---\nat: {at.ToUniversalTime():O}\n");

    [GeneratedRegex(
        @"---\nat: (?<at>[^\n]+)\nby: (?<by>[!-~]+)\nsignature: \|\n(?:  (?<line>[!-~][ -~]*)\n)+",
        RegexOptions.CultureInvariant)]
    private static partial Regex Written();
}
