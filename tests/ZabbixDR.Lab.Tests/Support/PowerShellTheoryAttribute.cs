namespace ZabbixDR.Lab.Tests;

[AttributeUsage(AttributeTargets.Method)]
public sealed class PowerShellTheoryAttribute : TheoryAttribute
{
    public PowerShellTheoryAttribute() => Skip = new PowerShellFactAttribute().Skip;
}
