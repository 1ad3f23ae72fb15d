using ZabbixDR.Engine.Recovery.EtcdRestore;
using ZabbixDR.Engine.Recovery.Steps.Systemd;

namespace ZabbixDR.Engine.Tests.Runs;

/// <summary>Plans to be written and compared.</summary>
internal static class PlanSamples
{
    /// <summary>A plan with everything that a plan may hold, and texts that need care in JSON.</summary>
    public static DrPlan Whole => new()
    {
        Id = "20261123T120000Z-1f3a",
        Runbook = "EtcdRestore",
        Title = "Restore etcd from süße # \"snapshot\".db: a 😀",
        Deployment = "lab",
        CreatedAt = new DateTimeOffset(2026, 11, 23, 12, 0, 0, TimeSpan.Zero).AddTicks(1234567),
        CreatedBy = "bob@mgmt",
        ModuleVersion = "0.1.0+abc",
        Loses = "all that was committed since 12:00: 5 min",
        Undoes = "20261122T120000Z-beef",
        Request = new EtcdRestoreRequest("/tmp/---\n---\n", Force: true),
        Observed = [new("etcd-1 etcd", "yes"), new("first", "null"), new("twice", "1"), new("twice", "2")],
        Steps =
        [
            Step("copy-etcd-1", "etcd-1") with
            {
                Commands = ["sh -c 'echo \"$1\"' sh 'it'\\''s'", "- [ ] {a: b}", "~", "0x1f", "2026-11-23"],
                Destructive = true,
                Idempotent = true,
                Expected = TimeSpan.FromSeconds(1.25),
                Unit = "env\nETCDCTL_API=3\t\r\u0085\u2028\u007f",
            },
            Step("wait-etcd", null),
        ],
    };

    public static StartUnit Step(string id, string? node) => new()
    {
        Id = id,
        Node = node,
        What = "Copy it",
        Why = "It is read there.",
        Proof = "Its SHA-256.",
        Undo = "None.",
        TimeLimit = TimeSpan.FromMinutes(10.5),
        Unit = "etcd.service",
    };
}
