namespace ZabbixDR.Engine;

/// <summary>The cmdlets that the lock of a stopped run admits if its error advises them.</summary>
internal static class RepairCmdlets
{
    public const string Mount = "Mount-PgBackRestRepository";
    public const string Dismount = "Dismount-PgBackRestRepository";
    public const string InstallConfiguration = "Install-PgBackRestConfiguration";
    public const string InitializeStanza = "Initialize-PgBackRestStanza";
    public const string EnableArchiving = "Enable-PgWalArchiving";
    public const string ConfigurePatroni = "Set-PatroniConfiguration";
    public const string SuspendCluster = "Suspend-PatroniCluster";
    public const string ResumeCluster = "Resume-PatroniCluster";
    public const string Switchover = "Invoke-PatroniSwitchover";
    public const string RestartMember = "Restart-PatroniMember";
    public const string ResetMember = "Reset-PatroniMember";
}
