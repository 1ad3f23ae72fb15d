namespace ZabbixDR;

/// <summary>Why an item of the kept data has no match in the database in use.</summary>
public enum ZabbixUnpairedReason
{
    /// <summary>No host has this name. It was created or renamed after the recovery's target.</summary>
    HostMissing,

    /// <summary>The host has no item with this key.</summary>
    ItemMissing,

    /// <summary>The item has a different type of information.</summary>
    TypeDiffers,

    /// <summary>Several items have this host and key.</summary>
    Ambiguous,

    /// <summary>
    /// The kept data has values, but neither their item nor an audit entry of its deletion. Host and key are those of
    /// the item that has this id now.
    /// </summary>
    Deleted,

    /// <summary>A pattern of -ExcludeItem matches it.</summary>
    Excluded,
}
