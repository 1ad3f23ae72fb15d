global using System.Management.Automation;
global using ZabbixDR.Completers;
global using ZabbixDR.Engine;
global using ZabbixDR.Pipeline.Cmdlets;
global using ZabbixDR.Pipeline.Parameters;
