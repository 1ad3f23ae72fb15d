using System.Reflection;
using ZabbixDR.Help;

// The help is read from the imported module, and the import needs the types file. So that file has a call of its own.
if (args is ["--types", var model, var output])
{
    TypesFile.Of(Assembly.LoadFrom(model)).Save(output);
    return 0;
}

return HelpProgram.Run(args, Console.Error);
