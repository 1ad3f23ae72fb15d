using Mono.Cecil;
using Mono.Cecil.Cil;

namespace ZabbixDR.Tests.Architecture;

/// <summary>Compiled assemblies, read and not loaded.</summary>
internal sealed class CompiledCode
{
    private readonly ModuleDefinition[] _modules;

    private CompiledCode(ModuleDefinition[] modules)
    {
        _modules = modules;
        References = [.. Types.SelectMany(Of)];
    }

    /// <summary>Every mention of a type or member in it, bodies of methods included.</summary>
    public IReadOnlyList<CodeReference> References { get; }

    /// <summary>The names of the assemblies that it needs.</summary>
    public IEnumerable<string> Assemblies =>
        _modules.SelectMany(module => module.AssemblyReferences).Select(reference => reference.Name);

    public IEnumerable<TypeDefinition> Types => _modules.SelectMany(module => module.GetTypes());

    /// <summary>Its types that others can use.</summary>
    public IEnumerable<TypeDefinition> PublicTypes =>
        Types.Where(type => type.IsPublic || type.IsNestedPublic);

    /// <summary>Its types that declare an accessor to a private member of another type.</summary>
    public IEnumerable<TypeDefinition> Accessors => Types.Where(type => type.Methods
        .SelectMany(method => method.CustomAttributes).Any(one => one.AttributeType.Name == "UnsafeAccessorAttribute"));

    /// <summary>The methods that it calls, each with the name of the outermost type that calls it.</summary>
    public IEnumerable<(string Caller, MethodReference Method)> Calls =>
        from type in Types
        from method in type.Methods.Where(method => method.HasBody)
        from called in method.Body.Instructions.Select(instruction => instruction.Operand).OfType<MethodReference>()
        select (type.FullName.Split('/')[0].Split('.')[^1], called);

    /// <summary>Its string literals, each with its namespace and the method that takes it as last argument.</summary>
    public IEnumerable<(string Text, string Namespace, MethodReference? TakenBy)> Literals =>
        from type in Types
        from method in type.Methods.Where(method => method.HasBody)
        from instruction in method.Body.Instructions.Where(instruction => instruction.OpCode == OpCodes.Ldstr)
        let space = new CodeReference(type, type, null).ToNamespace
        select ((string)instruction.Operand, space, instruction.Next.Operand as MethodReference);

    /// <summary>Its methods that have a body.</summary>
    public IEnumerable<MethodDefinition> Methods =>
        Types.SelectMany(type => type.Methods).Where(method => method.HasBody);

    /// <summary>The values of the constants of one of its types.</summary>
    public IEnumerable<object> ConstantsOf(string type) => Types.Single(one => one.Name == type).Fields
        .Where(one => one.HasConstant).Select(one => one.Constant);

    public static CompiledCode Read(params string[] files)
    {
        var resolver = new Resolver();
        return new([.. files.Select(resolver.Add)]);
    }

    /// <summary>The types that a type's public members are made of.</summary>
    public static IEnumerable<TypeReference> Surface(TypeDefinition type) =>
        new[] { type.BaseType }
            .Concat(type.Interfaces.Select(implemented => implemented.InterfaceType))
            .Concat(type.Fields.Where(field => field.IsPublic).Select(field => field.FieldType))
            .Concat(type.Methods.Where(method => method.IsPublic || method.IsFamily).SelectMany(Signature))
            .SelectMany(Parts);

    /// <summary>A type and all that it is made of: a list's items, an array's elements.</summary>
    public static IEnumerable<TypeReference> Parts(TypeReference? type) => type switch
    {
        null or GenericParameter => [],
        GenericInstanceType generic => [generic.ElementType, .. generic.GenericArguments.SelectMany(Parts)],
        TypeSpecification specification => Parts(specification.ElementType),
        _ => [type],
    };

    private static IEnumerable<CodeReference> Of(TypeDefinition type)
    {
        var outermost = type;
        while (outermost.DeclaringType is not null)
        {
            outermost = outermost.DeclaringType;
        }

        var named = new[] { type.BaseType }
            .Concat(type.Interfaces.Select(implemented => implemented.InterfaceType))
            .Concat(type.CustomAttributes.Concat(type.Properties.SelectMany(property => property.CustomAttributes))
                .SelectMany(AttributeTypes))
            .Concat(type.Fields.Select(field => field.FieldType))
            .Concat(type.Methods.SelectMany(Signature))
            .Concat(type.Methods.Where(method => method.HasBody)
                .SelectMany(method => method.Body.Variables.Select(variable => variable.VariableType)))
            .SelectMany(Parts)
            .Select(to => new CodeReference(outermost, to, null));
        var used = type.Methods
            .Where(method => method.HasBody)
            .SelectMany(method => method.Body.Instructions)
            .SelectMany(instruction => Used(instruction, outermost));
        return named.Concat(used);
    }

    private static IEnumerable<CodeReference> Used(Instruction instruction, TypeDefinition from) =>
        instruction.Operand switch
        {
            MethodReference method => Parts(method.DeclaringType).Select(to => new CodeReference(from, to, method.Name))
                .Concat(Signature(method).Concat((method as GenericInstanceMethod)?.GenericArguments ?? [])
                    .SelectMany(Parts).Select(to => new CodeReference(from, to, null))),
            FieldReference field => Parts(field.DeclaringType).Select(to => new CodeReference(from, to, field.Name)),
            TypeReference type => Parts(type).Select(to => new CodeReference(from, to, null)),
            _ => [],
        };

    private static IEnumerable<TypeReference> Signature(MethodReference method) =>
        method.Parameters.Select(parameter => parameter.ParameterType).Append(method.ReturnType);

    private static IEnumerable<TypeReference> AttributeTypes(CustomAttribute attribute) =>
        attribute.ConstructorArguments.Select(argument => argument.Value)
            .OfType<TypeReference>().Append(attribute.AttributeType);

    // A call from one assembly into another must lead to the same definitions as its own calls do.
    private sealed class Resolver : DefaultAssemblyResolver
    {
        public ModuleDefinition Add(string file)
        {
            var module = ModuleDefinition.ReadModule(file, new ReaderParameters { AssemblyResolver = this });
            RegisterAssembly(module.Assembly);
            return module;
        }
    }
}
