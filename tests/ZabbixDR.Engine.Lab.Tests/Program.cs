using Xunit.Runner.InProc.SystemConsole;
using ZabbixDR.Engine.Deployment;
using ZabbixDR.Engine.Lab.Tests.Nodes.Local;
using ZabbixDR.Engine.Nodes;

if (args is not ["errand", var topology, var node, var folder])
{
    return await ConsoleRunner.Run(args);
}

// A test starts this on a host, where the host is a node with address: local.
await using var session = DeploymentSession.Open(topology, new SessionAccess());
Console.Write(await Errand.RunAsync(session, node, folder));
return 0;
