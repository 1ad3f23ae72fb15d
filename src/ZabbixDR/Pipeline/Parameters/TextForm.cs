namespace ZabbixDR.Pipeline.Parameters;

/// <summary>The format of a parameter's value.</summary>
public enum TextForm
{
    /// <summary>The label of a pgBackRest backup set.</summary>
    BackupLabel,

    /// <summary>A WAL position as PostgreSQL writes it.</summary>
    WalPosition,

    /// <summary>One line of text that is not empty.</summary>
    OneLine,

    /// <summary>One word of printable ASCII characters.</summary>
    OneWord,

    /// <summary>An item of Zabbix as its expressions name it, with asterisks as wildcards.</summary>
    ZabbixItem,

    /// <summary>An absolute path on a node.</summary>
    AbsolutePath,

    /// <summary>An absolute path that consists of letters, digits, dots, underscores and hyphens.</summary>
    PlainPath,

    /// <summary>The name of a table, with or without its schema.</summary>
    TableName,

    /// <summary>The name of a table without a schema.</summary>
    PlainTableName,
}
