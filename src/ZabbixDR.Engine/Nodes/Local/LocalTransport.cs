using System.ComponentModel;
using System.Diagnostics;
using System.Runtime.InteropServices;
using ZabbixDR.Engine.Nodes.Processes;

namespace ZabbixDR.Engine.Nodes.Local;

/// <summary>Runs programs on the machine that the module runs on.</summary>
internal sealed class LocalTransport : INodeTransport
{
    private readonly string _node;
    private readonly bool _isLinux;

    /// <summary>Creates the transport.</summary>
    /// <param name="node">The node's name in the topology.</param>
    /// <param name="isLinux">Whether this machine runs Linux; null to detect it.</param>
    public LocalTransport(string node, bool? isLinux = null)
    {
        _node = node;
        _isLinux = isLinux ?? OperatingSystem.IsLinux();
    }

    public string LoginUser => Environment.UserName;

    public Task<INodeProcess> StartAsync(
        IReadOnlyList<string> arguments, ChannelUse use, CancellationToken cancellation)
    {
        if (!_isLinux)
        {
            throw LocalNodeNotLinux(_node);
        }

        arguments = [.. PlainEnvironment.Prefix, .. arguments];
        var start = new ProcessStartInfo(arguments[0])
        {
            RedirectStandardInput = true,
            RedirectStandardOutput = true,
            RedirectStandardError = true,
        };
        foreach (var argument in arguments.Skip(1))
        {
            start.ArgumentList.Add(argument);
        }

        var process = Process.Start(start) ?? throw new Win32Exception($"{arguments[0]} could not be started");
        return Task.FromResult<INodeProcess>(new LocalProcess(process));
    }

    public ValueTask DisposeAsync() => ValueTask.CompletedTask;

    /// <error>A node has the address local, but the management host does not run Linux.</error>
    private static DrException LocalNodeNotLinux(string node) => DrException.Of(
        DrErrorKind.Precondition,
        node,
        "Running a command on the management host (address: local)",
        $"the management host runs {RuntimeInformation.OSDescription}, but a node must be a Linux host",
        "Set the node's address to that of its SSH server, or run the module on the node itself.");
}
