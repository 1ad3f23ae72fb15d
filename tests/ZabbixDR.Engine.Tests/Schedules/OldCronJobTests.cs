using System.Text;
using ZabbixDR.Engine.Schedules.OldJobs;
using ZabbixDR.Engine.Tests.Topology;
using ZabbixDR.Engine.Topology;

namespace ZabbixDR.Engine.Tests.Schedules;

public sealed class OldCronJobTests
{
    private const string Ours = "pgbackrest --stanza=zabbix-cluster";
    private const string Full = Ours + " --type=full backup";

    private static readonly DrTopology s_topology =
        TopologyReader.Parse("/t.yaml", TopologySamples.Whole).Require() with { Schedule = JobTime.Usual };

    private static readonly Dictionary<string, string> s_scripts = new()
    {
        ["/opt/any.sh"] =
            "#!/bin/sh\nS=zabbix-cluster # it's ours\nexec pgbackrest --stanza $S --type=${1:-diff} backup",
        ["psql"] = "#!/usr/bin/perl\nuse strict;\n",
        ["notify"] = "#!/usr/bin/env bash\ngetopts a b\n",
        ["/opt/loop.sh"] = $"{Full}\n/opt/loop.sh",
        ["/opt/etcd.sh"] = """
            set -euo pipefail
            now=$(date +%s)
            to="/srv/etcd/${now}.db"
            ETCDCTL_API=3 etcdctl --user 'root:a;b' \
              snapshot save --endpoints https://10.1.0.21:2380 "${to}"
            if ! etcdutl snapshot status "$to"; then echo "bad: $(date '+%F')" >&2; fi
            find /srv/etcd -name "*.db" -mtime +7 -delete
            """,
        ["/opt/files.sh"] = """
            base="/srv/files"; now=$(date +%Y%m%d); to="${base}/${now}"
            rsync -az --relative \
              /etc/zabbix/ /usr/lib/zabbix/alertscripts/ "${to}/server/"
            tar -czf "${base}/all-${now}.tgz" -C "${base}" "${now}"
            rm -rf "${to}"
            """,
    };

    [Theory]
    [InlineData(Full + " >> /var/log/x.log 2>&1", DrScheduledJob.FullBackup)]
    [InlineData("/usr/bin/" + Ours + " verify", DrScheduledJob.Verify)]
    [InlineData("flock -n /run/x nice -n 5 sudo -u postgres " + Full, DrScheduledJob.FullBackup)]
    [InlineData("su - postgres -c '" + Full + "'", DrScheduledJob.FullBackup)]
    [InlineData("/opt/any.sh full", DrScheduledJob.FullBackup)]
    [InlineData("bash /opt/any.sh", DrScheduledJob.DiffBackup)]
    [InlineData("/opt/etcd.sh", DrScheduledJob.EtcdSnapshot)]
    [InlineData("/opt/files.sh", DrScheduledJob.Configuration)]
    [InlineData("for d in /etc/etcd /etc/zabbix; do cp -a $d /srv; done", DrScheduledJob.Configuration)]
    [InlineData(
        "case $(uname) in a*) set -- a /etc/etcd ;; *) set -- b /etc/zabbix ;; esac; shift; cp -a \"$@\" /srv",
        DrScheduledJob.Configuration)]
    [InlineData(@"tar czf /srv/$(date +\%F).tgz /etc/patroni", DrScheduledJob.Configuration)]
    public async Task A_job_that_only_backs_up_is_replaced_by_the_installed_one(string command, DrScheduledJob job)
    {
        var found = Assert.Single(await FindAsync($"MAILTO=root\n0 1 * * 0\troot  {command}\n"));

        Assert.Equal((2, job), (found.Line, Assert.Single(found.Jobs)));
        Assert.Null(found.WhyNeeded(s_topology, [Installed(job)]));
    }

    [Theory]
    [InlineData("[ $(psql -Atc 'select pg_is_in_recovery()') = f ]")]
    [InlineData("""[ "$(psql -h /tmp -tAXc "SELECT NOT pg_is_in_recovery();")" = 't' ]""")]
    [InlineData("sudo -u postgres /usr/bin/psql -t -c 'show transaction_read_only' | tr -d ' ' | grep -q off")]
    [InlineData("curl -sfo /dev/null http://127.0.0.1:8008/primary")]
    [InlineData("patronictl list | grep $(hostname) | grep -q Leader")]
    public async Task A_query_for_the_primary_is_no_work_of_its_own(string guard)
    {
        var found = Assert.Single(await FindAsync($"0 3 * * 0 postgres if {guard}; then {Full}; fi"));

        Assert.Null(found.WhyNeeded(s_topology, [Installed(DrScheduledJob.FullBackup)]));
    }

    [Theory]
    [InlineData(Full + " && psql -c 'select pg_is_in_recovery(); vacuum'", "also runs psql")]
    [InlineData(Full + " && psql -c 'select pg_is_in_recovery()' -f report.sql", "also runs psql")]
    [InlineData(Full + " && curl -s https://monitor.example.org/ping", "also runs curl")]
    [InlineData(Full + " && notify", "also runs notify")]
    [InlineData("env PGBACKREST_REPO1_RETENTION_FULL=9 " + Full, "of its own")]
    [InlineData(Full + " --retention-full=9", "of its own")]
    [InlineData(Full + " && pg_dump other", "also runs pg_dump")]
    [InlineData(Full + "; echo \"$(zabbix_sender -k done)\"", "also runs zabbix_sender")]
    [InlineData(Full + "; pgbackrest --stanza=other backup", "another purpose or stanza")]
    [InlineData(Full + " --repo=2", "of its own")]
    [InlineData(Full + " --repo1-path=/elsewhere", "of its own")]
    [InlineData(Ours + " backup", "incremental")]
    [InlineData("pgbackrest --stanza=$UNSET --type=full backup", "stanza cannot be read")]
    [InlineData("/opt/etcd.sh && cp -r /srv/etcd /mnt/away", "other files")]
    [InlineData("tar czf /srv/x.tgz /etc/zabbix /home", "other files")]
    [InlineData("rsync -a /etc/zabbix vault:/srv", "another host")]
    [InlineData("t=incr; test -e /x && t=diff; " + Ours + " --type=$t backup", "incremental")]
    [InlineData("for s in zabbix-cluster other; do pgbackrest --stanza $s verify; done", "stanza cannot be read")]
    [InlineData("cd /nfs && tar czf x.tgz /etc/zabbix", "network file system")]
    [InlineData("etcdctl --endpoints=10.9.9.9:2380 snapshot save /srv/x.db", "another etcd")]
    [InlineData(Full + " && find /var/log/postgresql -mtime +7 -delete", "removes other files")]
    [InlineData(Full + "; " + Ours + " info >/var/lib/zabbix/backup.json", "writes or removes")]
    [InlineData("/opt/loop.sh", "also runs loop.sh")]
    public async Task A_job_that_does_more_stays(string command, string reason)
    {
        var found = Assert.Single(await FindAsync($"@daily root {command}"));

        Assert.Contains(reason, found.WhyNeeded(s_topology, [Installed(found.Jobs[0])]), StringComparison.Ordinal);
    }

    [Theory]
    [InlineData("# 0 1 * * 0 postgres " + Full)]
    [InlineData("0 1 * * 0 postgres echo '" + Full + "'")]
    [InlineData("0 1 * * 0 postgres " + Ours + " info >/var/log/backup")]
    [InlineData("0 1 * * 0 postgres " + Ours + "2 --type=full backup")]
    [InlineData("0 1 * * 0 root tar czf /srv/home.tgz /home")]
    [InlineData("0 1 * * 0 root")]
    public async Task Other_lines_are_no_jobs(string line) => Assert.Empty(await FindAsync(line));

    [Fact]
    public async Task A_job_stays_unless_its_successor_is_there_and_works()
    {
        var found = await FindAsync($"0 1 * * 0 root {Full}\n0 2 * * * root /opt/etcd.sh");
        var (full, etcd) = (Installed(DrScheduledJob.FullBackup), Installed(DrScheduledJob.EtcdSnapshot));

        Assert.NotNull(found[0].WhyNeeded(s_topology, [etcd]));
        Assert.NotNull(found[0].WhyNeeded(s_topology, [full with { Node = "pg-siteB" }]));
        Assert.NotNull(found[0].WhyNeeded(s_topology, [full with { State = DrScheduleState.Stopped }]));
        Assert.NotNull(found[0].WhyNeeded(s_topology, [full with { LastResult = DrScheduleResult.Failed }]));
        Assert.Contains(
            "env:ETCD_ROOT_PASSWORD",
            found[1].WhyNeeded(s_topology, [etcd with { LastResult = null }]),
            StringComparison.Ordinal);
    }

    [Theory]
    [InlineData("full", "0 1 * * sun", false)]
    [InlineData("full", "0 1 1,15 * *", false)]
    [InlineData("full", "0 1 * * *", true)]
    [InlineData("diff", "@daily", false)]
    [InlineData("diff", "0 */12 * * 1-6", true)]
    [InlineData("diff", "0 1 * * 1-6|0 13 * * 1-6", true)]
    public async Task Lines_that_together_run_more_often_than_the_schedule_stay(string type, string times, bool stays)
    {
        var lines = times.Split('|').Select(time => $"{time} postgres {Ours} --type={type} backup\n");

        Assert.Equal(stays, (await FindAsync(string.Concat(lines)))[0].More is not null);
    }

    [Theory]
    [InlineData("/usr/sbin/phpquery -V", 1)]
    [InlineData("/usr/sbin/phpquery -V; /opt/any.sh", 3)]
    public async Task A_script_of_a_package_is_followed_only_if_it_may_lead_to_a_backup(string script, int reads)
    {
        const string Path = "/usr/lib/php/sessionclean";
        var names = new List<string>();
        var file = new CronFile("/etc/cron.d/php", Encoding.UTF8.GetBytes($"9 * * * * root {Path}\n"));

        var jobs = await file.FindAsync(new(s_topology, s_topology.Nodes[0], [], ReadAsync));

        Assert.Equal((reads, reads > 1), (names.Count, jobs.Count > 0));

        Task<string?> ReadAsync(string name)
        {
            names.Add(name);
            return Task.FromResult(name == Path ? script : s_scripts.GetValueOrDefault(name));
        }
    }

    [Fact]
    public void Retiring_a_line_keeps_every_other_byte()
    {
        var file = new CronFile("/etc/crontab", Encoding.Latin1.GetBytes("# f\u00fcr\r\none\ntwo"));

        Assert.Equal(
            "# f\u00fcr\r\n# Retired by Install-DrSchedule: one\ntwo", Encoding.Latin1.GetString(file.Without([2])));
    }

    [Theory]
    [InlineData("t=--type=full; test -e /x && t=--type=diff; " + Ours + " $t backup", "backup of unknown type")]
    [InlineData(Ours + " --type=$(cat /x) backup", "backup of unknown type")]
    [InlineData(Ours + " $OPTIONS backup", "backup of unknown type")]
    [InlineData(Ours + " backup", "incremental backup")]
    [InlineData("PGBACKREST_TYPE=full " + Ours + " backup", "FullBackup")]
    public async Task Only_a_differential_backup_is_called_one(string command, string name) =>
        Assert.Equal($"/etc/cron.d/old line 1 ({name})", $"{Assert.Single(await FindAsync($"@daily root {command}"))}");

    [Theory]
    [InlineData("00 01 * * *", "Mon..Sat 01:00", true)]
    [InlineData("*/20 0-3 * * 7", "Sat..Mon *-*-* 01:40:00", true)]
    [InlineData("@daily", "*:00", true)]
    [InlineData("0 1 * * 0", "Mon..Sat 01:00", false)]
    [InlineData("5 1 * * *", "01:00", false)]
    [InlineData("@reboot", "00:00", false)]
    public async Task A_scheduled_backup_in_the_same_minute_is_named(string cron, string timer, bool collides)
    {
        var job = Assert.Single(await FindAsync($"{cron} root {Full} && notify"));

        var advice = job.CollisionWith([Installed(DrScheduledJob.DiffBackup) with { Schedule = timer }]);

        Assert.Equal(collides, advice.Contains($"same minute as DiffBackup ({timer})", StringComparison.Ordinal));
    }

    private static DrSchedule Installed(DrScheduledJob job) => new()
    {
        Node = "pg-siteA",
        Job = job,
        Schedule = "01:00",
        State = DrScheduleState.Installed,
        Unit = "unit",
        LastResult = DrScheduleResult.Succeeded,
    };

    private static Task<IReadOnlyList<OldCronJob>> FindAsync(string text) =>
        new CronFile("/etc/cron.d/old", Encoding.UTF8.GetBytes(text)).FindAsync(
            new(s_topology, s_topology.Nodes[0], ["/nfs"], name => Task.FromResult(s_scripts.GetValueOrDefault(name))));
}
