namespace ZabbixDR.Engine.Runs.Fences;

/// <summary>A step that removes the fence of a service on its node.</summary>
internal interface ILiftsFence
{
    string Unit { get; }
}
