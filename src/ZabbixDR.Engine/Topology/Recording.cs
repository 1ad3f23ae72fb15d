namespace ZabbixDR.Engine.Topology;

/// <summary>Why the profile Observe takes the results of a check from the management host's record.</summary>
internal enum Recording
{
    /// <summary>It does the check itself.</summary>
    None,

    /// <summary>The check is about the files and jobs of the management host.</summary>
    OfHost,

    /// <summary>The check needs the privileges or the credentials of the profile Operate.</summary>
    Privileged,

    /// <summary>As <see cref="Privileged"/>, but it does what it can, and takes only the rest.</summary>
    PartlyOwn,

    /// <summary>As <see cref="Privileged"/>, but a record that lacks the check must not stop a gate.</summary>
    Optional,

    /// <summary>It does the check itself, unless etcd refuses it.</summary>
    OfEtcd,
}
