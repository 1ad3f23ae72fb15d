using System.Globalization;

namespace ZabbixDR.Lab.Tests;

/// <summary>
/// Writes rows from a host of the lab as Zabbix does: to whichever server takes writes. It notes each row that the
/// database has confirmed.
/// </summary>
internal sealed class RowWriter : IAsyncDisposable
{
    private const string Script = """
        export PGPASSWORD=$(sed -n 's/^DBPassword=//p' /etc/zabbix/zabbix_server.conf)
        cd "$1" || exit
        while [ -e going ]; do
            id=$("$3" -XAtq "host=10.77.1.21,10.77.2.22 dbname=zabbix user=zabbix connect_timeout=2 $2" \
                -c 'INSERT INTO public.confirmed DEFAULT VALUES RETURNING id' 2>/dev/null) && [ -n "$id" ] \
                && echo "$(date +%s.%N) $id" >>rows
            sleep 0.2
        done
        exit 0
        """;

    private const string Primary = "target_session_attrs=read-write";
    private readonly TwoSiteLab _lab;
    private readonly string _host;
    private readonly string _folder;
    private readonly Task _writing;

    private RowWriter(TwoSiteLab lab, string host, string folder)
    {
        _lab = lab;
        _host = host;
        _folder = folder;
        _writing = lab.ExecCheckedAsync(
            host, ["sh", "-c", Script, "sh", folder, Primary, lab.PsqlProgram], TimeSpan.FromMinutes(10));
    }

    /// <summary>Starts to write, and returns after the first row.</summary>
    public static async Task<RowWriter> StartAsync(TwoSiteLab lab, string host)
    {
        await lab.QueryAsync(
            await lab.LeaderAsync(),
            "zabbix",
            "CREATE TABLE public.confirmed (id bigserial PRIMARY KEY); ALTER TABLE public.confirmed OWNER TO zabbix");
        var folder = (await lab.ExecCheckedAsync(host, "mktemp", "-d")).Output.Trim();
        await lab.ExecCheckedAsync(host, "touch", $"{folder}/going");
        var writer = new RowWriter(lab, host, folder);
        var wait = $"until [ -s {folder}/rows ]; do sleep 0.1; done";
        await lab.ExecCheckedAsync(host, "timeout", "30", "sh", "-c", wait);
        return writer;
    }

    /// <summary>Stops, and compares the confirmed rows with those in the database.</summary>
    /// <returns>The longest time between two confirmed rows, and the number of those that are lost.</returns>
    public async Task<(TimeSpan LongestGap, int Lost)> EndAsync()
    {
        await _lab.ExecCheckedAsync(_host, "rm", "-f", $"{_folder}/going");
        await _writing;
        var lines = (await _lab.ExecCheckedAsync(_host, "cat", $"{_folder}/rows")).Output.Trim().Split('\n');
        var rows = lines.Select(line => line.Split(' ')).ToList();
        var times = rows.Select(row => double.Parse(row[0], CultureInfo.InvariantCulture)).ToList();
        var found = await _lab.QueryAsync(await _lab.LeaderAsync(), "zabbix", "SELECT id FROM public.confirmed");
        var there = found.Split('\n').Select(id => id.Trim()).ToHashSet();
        return (
            TimeSpan.FromSeconds(times.Zip(times.Skip(1), (one, next) => next - one).Max()),
            rows.Count(row => !there.Contains(row[1])));
    }

    public async ValueTask DisposeAsync()
    {
        await _lab.ExecCheckedAsync(_host, "rm", "-rf", _folder);
        await _writing;
        await _lab.QueryAsync(await _lab.LeaderAsync(), "zabbix", "DROP TABLE public.confirmed");
    }
}
