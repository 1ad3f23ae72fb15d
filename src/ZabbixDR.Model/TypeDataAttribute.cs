namespace ZabbixDR;

/// <summary>Declares the entry of a type in ZabbixDR.Types.ps1xml, which staging generates.</summary>
[AttributeUsage(AttributeTargets.Class, Inherited = false)]
internal sealed class TypeDataAttribute(params string[] defaultDisplayPropertySet) : Attribute
{
    /// <summary>What a list shows. A script whose first output is not the module's prints lists.</summary>
    public string[] DefaultDisplayPropertySet { get; } = defaultDisplayPropertySet;

    /// <summary>
    /// How many levels of dates and inner objects a job, a remote session and Export-Clixml keep. The rest is text.
    /// </summary>
    public int SerializationDepth { get; set; }
}
