using System.Runtime.CompilerServices;
using Renci.SshNet;
using ZabbixDR.Engine.Nodes.Ssh;

namespace ZabbixDR.Engine.Tests.Nodes.Ssh;

public sealed class SshNetInternalsTests
{
    [Fact]
    public void The_SSH_library_has_the_window_and_the_socket() =>
        Assert.True(SshNetInternals.HasWindow && SshNetInternals.HasSocket && SshNetInternals.HasClosingLock
            && SshNetInternals.HasOpen);

    [Fact]
    public void The_streams_of_a_command_can_be_replaced()
    {
        // Only a connected client creates commands.
        var command = (SshCommand)RuntimeHelpers.GetUninitializedObject(typeof(SshCommand));
        using MemoryStream output = new(), error = new();

        SshNetInternals.SetOutput(command, output);
        SshNetInternals.SetError(command, error);

        Assert.Same(output, command.OutputStream);
        Assert.Same(error, command.ExtendedOutputStream);
    }
}
