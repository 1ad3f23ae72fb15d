namespace ZabbixDR.Lab.Tests;

/// <inheritdoc cref="PowerShellFactAttribute"/>
[AttributeUsage(AttributeTargets.Method)]
public sealed class PowerShellTheoryAttribute : TheoryAttribute
{
    public PowerShellTheoryAttribute() => Skip = new PowerShellFactAttribute().Skip;
}
