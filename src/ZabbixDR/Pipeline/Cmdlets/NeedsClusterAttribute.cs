namespace ZabbixDR.Pipeline.Cmdlets;

/// <summary>Marks a cmdlet that has no meaning for a single server. It refuses one before it reaches a node.</summary>
[AttributeUsage(AttributeTargets.Class)]
internal sealed class NeedsClusterAttribute : Attribute;
