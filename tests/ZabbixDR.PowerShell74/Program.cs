using System.Management.Automation.Runspaces;
using Microsoft.PowerShell;

// The console of pwsh, with its options. This build has the built-in cmdlets as assemblies, not as modules.
return ConsoleShell.Start(InitialSessionState.CreateDefault(), bannerText: null, helpText: null, args);
