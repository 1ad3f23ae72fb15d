namespace ZabbixDR.Lab;

/// <summary>What happens to a server's data. People cause those from <see cref="RevertedSnapshot"/> on.</summary>
internal enum DataFault
{
    DataDiskLost,
    WalVolumeLost,
    HostLost,
    HostLostVolumesSurvive,
    DamagedPage,
    TableFileLost,
    ControlFileDamaged,
    CommitLogLost,
    RevertedSnapshot,
    ResetWal,
    TestRestore,
    DumpInNewInstance,
    FinishedByHand,
    OldHostReturns,
}
