namespace ZabbixDR.Engine.Recovery.Targets.Transactions;

/// <summary>The file of a relation, as the WAL identifies it.</summary>
/// <param name="Tablespace">The OID of the tablespace.</param>
/// <param name="Database">The OID of the database; 0 for a shared relation.</param>
/// <param name="Number">The filenode.</param>
internal readonly record struct RelationFile(uint Tablespace, uint Database, uint Number)
{
    /// <summary>
    /// The initial filenode of pg_class, whose rows are the relations. A rewrite of pg_class changes it.
    /// </summary>
    public const uint Relations = 1259;

    /// <summary>The initial filenode of pg_type.</summary>
    public const uint Types = 1247;

    /// <summary>The initial filenode of pg_inherits.</summary>
    public const uint Inherits = 2611;

    /// <summary>The rows that a table has in pg_type: for its row, and for an array of that.</summary>
    public const int TypesOfTable = 2;

    // FirstNormalObjectId (src/include/access/transam.h).
    private const uint FirstUserNumber = 16384;

    /// <summary>Whether initdb created the relation. Only catalogs are shared, whatever their files are.</summary>
    public bool IsInitial => Number < FirstUserNumber || Database == 0;

    /// <summary>Parses the form <c>1663/16384/16390</c>.</summary>
    public static RelationFile Parse(string text)
    {
        var parts = text.Split('/');
        return new RelationFile(Number32(parts[0]), Number32(parts[1]), Number32(parts[2]));
    }

    public override string ToString() =>
        string.Create(CultureInfo.InvariantCulture, $"{Tablespace}/{Database}/{Number}");

    private static uint Number32(string text) => uint.Parse(text, NumberStyles.None, CultureInfo.InvariantCulture);
}
