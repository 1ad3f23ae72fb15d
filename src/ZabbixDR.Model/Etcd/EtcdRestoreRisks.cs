namespace ZabbixDR;

/// <summary>What Restore-EtcdSnapshot refuses unless you accept it.</summary>
[Flags]
public enum EtcdRestoreRisks
{
    /// <summary>Nothing is accepted.</summary>
    None = 0,

    /// <summary>Authentication is off in the snapshot.</summary>
    NoAuthentication = 1,

    /// <summary>The snapshot is of another database, or names other members than the topology.</summary>
    OtherDeployment = 2,

    /// <summary>etcd refuses the topology's login now.</summary>
    LoginRefused = 4,

    /// <summary>A fresh cluster lacks the keys of other applications.</summary>
    OtherKeysLost = 8,

    /// <summary>A fresh cluster gets users and passwords that were changed after the snapshot.</summary>
    OldUsers = 16,
}
