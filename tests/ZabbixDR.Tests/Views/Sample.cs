using System.Collections;

namespace ZabbixDR.Tests.Views;

/// <summary>Makes an object of a model type in which every property has a value.</summary>
internal static class Sample
{
    // As generic types: a property of an interface gets the array or dictionary that implements it.
    public static object? Of(Type type, string text = "text")
    {
        var wanted = Nullable.GetUnderlyingType(type) ?? type;
        return Type.GetTypeCode(wanted) switch
        {
            _ when wanted.IsEnum => Enum.GetValues(wanted).GetValue(Enum.GetValues(wanted).Length - 1),
            TypeCode.String => text,
            TypeCode.Boolean => true,
            TypeCode.Object => OfObject(wanted, text),
            _ => Convert.ChangeType(42, wanted, System.Globalization.CultureInfo.InvariantCulture),
        };
    }

    private static object? OfObject(Type type, string text)
    {
        if (type == typeof(DateTimeOffset))
        {
            return new DateTimeOffset(2026, 3, 14, 2, 40, 0, TimeSpan.FromHours(1)).AddTicks(1_234_567);
        }

        if (type == typeof(TimeSpan))
        {
            return TimeSpan.FromSeconds(100_000.5);
        }

        if (type == typeof(Uri))
        {
            return new Uri("https://10.1.0.11:2379");
        }

        if (type.IsGenericType && typeof(IEnumerable).IsAssignableFrom(type))
        {
            return Several(type.GetGenericArguments(), text);
        }

        return type == typeof(object) || type.IsAbstract ? null : Filled(type, text);
    }

    private static object Several(Type[] items, string text)
    {
        if (items.Length == 1)
        {
            var array = Array.CreateInstance(items[0], 2);
            array.SetValue(Of(items[0], text), 0);
            array.SetValue(Of(items[0], text), 1);
            return array;
        }

        // Several keys: a dictionary that comes from another process has another order.
        var dictionary = (IDictionary)Activator.CreateInstance(typeof(Dictionary<,>).MakeGenericType(items))!;
        foreach (var key in new[] { "ttl", "archive", "wal", "hot", "zone" })
        {
            dictionary[key] = Of(items[1], text);
        }

        return dictionary;
    }

    private static object Filled(Type type, string text)
    {
        var constructor = type.GetConstructors().MinBy(one => one.GetParameters().Length);
        var made = constructor is null
            ? Activator.CreateInstance(type)!
            : constructor.Invoke([.. constructor.GetParameters().Select(one => Of(one.ParameterType, text))]);
        foreach (var property in type.GetProperties().Where(property => property.SetMethod is { IsPublic: true }))
        {
            property.SetValue(made, Of(property.PropertyType, text));
        }

        return made;
    }
}
