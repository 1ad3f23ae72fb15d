namespace ZabbixDR.Engine.Runs.Blocks;

/// <summary>A step that removes the fence of a service on its node.</summary>
internal interface ILiftsBlock
{
    string Unit { get; }
}
