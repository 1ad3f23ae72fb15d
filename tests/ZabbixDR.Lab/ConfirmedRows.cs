using System.Collections.Concurrent;
using System.Diagnostics;
using System.Globalization;

namespace ZabbixDR.Lab;

/// <summary>
/// Writes one row after the other, as a client does that finds the primary by trying, and counts the confirmed ones.
/// </summary>
internal sealed class ConfirmedRows : IAsyncDisposable
{
    private const string Table = "confirmed_rows";
    private static readonly TimeSpan s_patience = TimeSpan.FromSeconds(40);

    // A busy machine alone makes a writer wait this long.
    private static readonly TimeSpan s_usual = TimeSpan.FromSeconds(2);
    private readonly TwoSiteLab _lab;
    private readonly CancellationTokenSource _stop = new();
    private readonly ConcurrentDictionary<int, (long Sent, long Confirmed, long? Refused)> _log = new();
    private readonly SemaphoreSlim _turn = new(1);
    private Task _writing = Task.CompletedTask;

    // One psql writes all rows until a write fails: a new process for each row would slow the lab down.
    private Process? _psql;

    private ConfirmedRows(TwoSiteLab lab) => _lab = lab;

    /// <summary>The rows that the database confirmed.</summary>
    public int Count { get; private set; }

    /// <summary>The time during which no row was confirmed.</summary>
    public TimeSpan Outage { get; private set; }

    /// <summary>The longest time between two rows, also if it is too short to count as an outage.</summary>
    public TimeSpan LongestGap { get; set; }

    /// <param name="lab">The lab.</param>
    /// <param name="pause">The time between two rows; 50 ms by default.</param>
    public static async Task<ConfirmedRows> BeginAsync(TwoSiteLab lab, TimeSpan? pause = null)
    {
        var leader = await lab.LeaderAsync();
        await lab.QueryAsync(leader, "postgres", $"drop table if exists {Table}; create table {Table} (id int)");

        // These rows stand for Zabbix's own. A recovery would ask before it rolls back any database but a template.
        await lab.QueryAsync(leader, "postgres", "alter database postgres is_template true");
        var rows = new ConfirmedRows(lab);
        rows._writing = rows.WriteAsync(leader, pause ?? TimeSpan.FromMilliseconds(50));
        return rows;
    }

    /// <summary>Waits until the database has confirmed another row.</summary>
    /// <returns>False if it has not within the limit.</returns>
    public async Task<bool> GrowsAsync(TimeSpan limit)
    {
        var before = Count;
        for (var clock = Stopwatch.StartNew(); clock.Elapsed < limit && Count <= before;)
        {
            await Task.Delay(200);
        }

        return Count > before;
    }

    /// <summary>Writes no row during some work.</summary>
    public async Task HoldAsync(Func<Task> work)
    {
        await _turn.WaitAsync();
        try
        {
            await work();
        }
        finally
        {
            _turn.Release();
        }
    }

    /// <summary>
    /// The time between the commits of two confirmed rows. A commit lies between the sending and the confirmation.
    /// </summary>
    public (TimeSpan Least, TimeSpan Most) Between(int first, int last) => (
        Stopwatch.GetElapsedTime(_log[first].Confirmed, _log[last].Sent),
        Stopwatch.GetElapsedTime(_log[first].Sent, _log[last].Confirmed));

    /// <summary>
    /// The time without a primary after a confirmed row. On a busy machine, the writer needs seconds to try each
    /// server. So the outage is proven only until the last refusal by the server that then confirmed the next row.
    /// </summary>
    public (TimeSpan Least, TimeSpan Most) OutageAfter(int row) => (
        Stopwatch.GetElapsedTime(_log[row].Confirmed, _log[row + 1].Refused ?? _log[row].Confirmed),
        Between(row, row + 1).Most);

    /// <summary>Ends the writing, and counts the confirmed rows that the primary does not have.</summary>
    public async Task<int> CountLostAsync()
    {
        await EndAsync();
        return Count - await CountAsync(1, Count);
    }

    /// <summary>Counts those of the rows from one to another that the primary has.</summary>
    public async Task<int> CountAsync(int first, int last)
    {
        var there = await _lab.QueryAsync(
            await _lab.LeaderAsync(),
            "postgres",
            $"select count(distinct id) from {Table} where id between {first} and {last}");
        return int.Parse(there, CultureInfo.InvariantCulture);
    }

    public async Task<bool> IsOnAsync(string server, int row) =>
        await _lab.QueryAsync(server, "postgres", $"select count(*) > 0 from {Table} where id = {row}") == "t";

    /// <summary>The rows that were confirmed by now and that the primary does not have, in their order.</summary>
    public async Task<int[]> MissingAsync()
    {
        var missing = await _lab.QueryAsync(
            await _lab.LeaderAsync(),
            "postgres",
            $"select generate_series(1, {Count}) except select id from {Table} order by 1");
        return
        [
            .. missing.Split('\n', StringSplitOptions.RemoveEmptyEntries)
                .Select(id => int.Parse(id, CultureInfo.InvariantCulture)),
        ];
    }

    public async ValueTask DisposeAsync()
    {
        await EndAsync();
        _stop.Dispose();
        _turn.Dispose();
    }

    private async Task EndAsync()
    {
        await _stop.CancelAsync();
        await _writing.ConfigureAwait(ConfigureAwaitOptions.SuppressThrowing);
        Disconnect();
    }

    private async Task WriteAsync(string leader, TimeSpan pause)
    {
        var servers = _lab.Plan.WithRole(LabPlan.PostgresRole).Select(host => host.Name).ToList();
        var refusals = new Dictionary<string, long?>();
        for (var gap = Stopwatch.StartNew(); !_stop.IsCancellationRequested;)
        {
            await _turn.WaitAsync(_stop.Token);
            var sent = Stopwatch.GetTimestamp();

            // A row whose answer was lost may be there, or not: it is written again.
            if (await TryAsync(leader, $"delete from {Table} where id = {Count + 1} \\; "
                + $"insert into {Table} values ({Count + 1})"))
            {
                LongestGap = gap.Elapsed > LongestGap ? gap.Elapsed : LongestGap;
                Outage += gap.Elapsed > s_usual ? gap.Elapsed : TimeSpan.Zero;
                gap.Restart();
                _log[Count + 1] = (sent, Stopwatch.GetTimestamp(), refusals.GetValueOrDefault(leader));
                refusals.Clear();
                Count++;
                _turn.Release();
                await Task.Delay(pause);
            }
            else
            {
                _turn.Release();
                refusals[leader] = sent;
                leader = servers[(servers.IndexOf(leader) + 1) % servers.Count];
                await Task.Delay((pause / 2) + TimeSpan.FromMilliseconds(100));
            }
        }
    }

    // psql ends at an error, so it prints the mark only after a commit.
    private async Task<bool> TryAsync(string host, string sql)
    {
        const string Mark = "committed";
        try
        {
            if (_psql is null)
            {
                _psql = _lab.Machine(host).Command(_lab.Psql, s_patience).Converse();
                _psql.BeginErrorReadLine();
            }

            await _psql.StandardInput.WriteAsync($"{sql};\n\\echo {Mark}\n");
            if (await _psql.StandardOutput.ReadLineAsync().WaitAsync(s_patience, _stop.Token) == Mark) return true;
            await _psql.WaitForExitAsync().WaitAsync(s_patience, _stop.Token);
        }
        catch (Exception e) when (e is LabException or IOException or TimeoutException)
        {
            // The host is off, or its server does not answer.
        }

        Disconnect();
        return false;
    }

    private void Disconnect()
    {
        // Killing a tree reads all processes of the machine, which is too slow for each failed write.
        if (_psql is { HasExited: false }) _psql.Kill(entireProcessTree: true);
        _psql?.Dispose();
        _psql = null;
    }
}
