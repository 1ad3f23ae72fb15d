namespace ZabbixDR;

/// <summary>The subjects of Debug-DrDeployment, in order from cause to symptom.</summary>
public enum DrSubject
{
    /// <summary>Repositories in a file system of the nodes: mounted from a server, or local.</summary>
    Storage,

    /// <summary>Repositories in an object store.</summary>
    S3,

    /// <summary>pgBackRest's configuration and its stanza.</summary>
    Stanza,

    /// <summary>WAL archiving on the primary.</summary>
    Archiving,
}
