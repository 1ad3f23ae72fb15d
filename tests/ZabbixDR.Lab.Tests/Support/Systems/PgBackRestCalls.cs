namespace ZabbixDR.Lab.Tests;

/// <summary>Records each start of pgBackRest on the PostgreSQL hosts, until it is disposed.</summary>
internal sealed class PgBackRestCalls(TwoSiteLab lab, string tag) : IAsyncDisposable
{
    // The unit of a copy can write only to its own folders, and to the journal. sudo and systemd search /usr/sbin
    // before /usr/bin.
    private const string Wrapper = "/usr/sbin/pgbackrest";

    public static async Task<PgBackRestCalls> StartAsync(TwoSiteLab lab)
    {
        var tag = $"calls{Guid.NewGuid():N}"[..16];
        var calls = new PgBackRestCalls(lab, tag);
        await calls.OnServersAsync(
            $"printf '#!/bin/sh\\nlogger -S 8192 -t {tag} -- \"$*\"\\nexec /usr/bin/pgbackrest \"$@\"\\n' >{Wrapper}; "
                + $"chmod 755 {Wrapper}");
        return calls;
    }

    /// <summary>The arguments of each call so far.</summary>
    public Task<string[]> ReadAsync() => OnServersAsync($"journalctl --sync; journalctl -q -o cat -t {tag}");

    public async ValueTask DisposeAsync() => await OnServersAsync($"rm {Wrapper}");

    private async Task<string[]> OnServersAsync(string script)
    {
        var outcomes = await Task.WhenAll(lab.Plan.WithRole(LabPlan.PostgresRole)
            .Select(host => lab.ExecCheckedAsync(host.Name, "sh", "-c", script)));
        return [.. outcomes.SelectMany(outcome => outcome.Output.Split('\n'))];
    }
}
