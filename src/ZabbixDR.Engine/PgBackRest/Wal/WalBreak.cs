namespace ZabbixDR.Engine.PgBackRest.Wal;

/// <summary>A segment with the next name that does not continue the records before it. A replay ends there.</summary>
internal sealed record WalBreak(string Segment, bool IsReset)
{
    private static readonly string s_script = EmbeddedText.Read("wal-link.sh");

    /// <summary>The command line of wal-link.sh, which explains the arguments.</summary>
    public static ObservingCommand Command(
        string wal, string before, string segment, long offset, IEnumerable<string> fetch) =>
        new("sh", ["-c", s_script, "sh", wal, before, segment, $"{offset}", .. fetch])
        {
            Title = $"a script that reads a record of {segment}",
        };

    public override string ToString() => IsReset
        ? $"the WAL was reset (pg_resetwal) at segment {Segment}"
        : $"the WAL segment {Segment} is of another history than the one before it, or one of them is damaged";
}
