using System.Management.Automation;
using System.Text.Json;
using ZabbixDR.Tests.Hosting;
using ZabbixDR.Tests.Views;

namespace ZabbixDR.Tests.Pipeline.Parameters;

/// <summary>An object from a job, a remote session or Import-Clixml is taken as the original is.</summary>
public sealed class DeserializedTests
{
    private const string Copy =
        "$s = [Management.Automation.PSSerializer]; $copy = $s::Deserialize($s::Serialize($one))";

    private static readonly JsonSerializerOptions s_json = new() { IgnoreReadOnlyProperties = true };

    [Fact]
    public void Every_parameter_for_an_object_gets_all_of_its_values_from_a_copy()
    {
        using var session = ModuleSession.Open();

        // The steps of a plan are objects of the engine. A plan travels as its file.
        var parameters = (
            from command in session.Run("Get-Command -Module ZabbixDR").Require().As<CommandInfo>()
            from parameter in command.Parameters.Values
            let type = parameter.ParameterType.GetElementType() ?? parameter.ParameterType
            where type is { Namespace: "ZabbixDR", IsClass: true, Name: not "DrPlan" }
            select (Name: $"{command.Name} -{parameter.Name}", Type: type, parameter.Attributes)).ToList();

        Assert.NotEmpty(parameters);
        Assert.All(parameters, parameter =>
        {
            var attribute = parameter.Attributes.FirstOrDefault(one => one.GetType().Name == "DeserializedAttribute");
            Assert.True(attribute is not null, $"Give {parameter.Name} [Deserialized(typeof({parameter.Type.Name}))].");
            var original = Sample.Of(parameter.Type);
            var bound = session.Run(
                $"param($one, $attribute) {Copy}; $attribute.Transform($ExecutionContext, $copy)", original, attribute);
            Assert.Equal(Values(original), Values(bound.Require().As<object>().Single()));
        });
    }

    // The errors come after the binding.
    [Theory]
    [InlineData("PgBackRestBackup", "Remove-PgBackRestBackup")]
    [InlineData("PgBackRestBackup", "Restore-PgPointInTime")]
    [InlineData("PgRecoveryWindow", "Restore-PgTable hosts")]
    [InlineData("PgRestorePoint", "Invoke-PgRestoreDrill")]
    [InlineData("DrSchedule", "Uninstall-DrSchedule")]
    [InlineData("DrSchedule", "Install-DrSchedule")]
    [InlineData("PgKeptData", "Remove-PgKeptData")]
    [InlineData("EtcdSnapshotFile", "Remove-EtcdSnapshot")]
    [InlineData("DrConfigurationBackup", "Remove-DrConfigurationBackup")]
    [InlineData("DrConfigurationDifference", "Restore-DrConfiguration")]
    public void A_piped_copy_binds(string type, string command)
    {
        using var session = ModuleSession.Open();
        var original = Sample.Of(session.Run($"[ZabbixDR.{type}]").As<Type>().Single(), "20260314-020000F");

        var run = session.Run($"param($one) {Copy}; $copy | {command} -WhatIf", original);

        Assert.StartsWith("NotConnected,", run.SingleError.FullyQualifiedErrorId, StringComparison.Ordinal);
    }

    // A copy of a dictionary has another order.
    private static string Values(object? one) =>
        string.Join('\n', JsonSerializer.Serialize(one, s_json).Split(',', '{', '}').Order(StringComparer.Ordinal));
}
