using System.Collections;
using System.Globalization;

namespace OrleansMl.Core.Documents;

/// <summary>Converts values parsed by rules to property types.</summary>
internal static class DocumentValues
{
    /// <summary>Converts a long, double, bool, string, list, map or mapping instance to a property's type. Strings use the type's <c>Parse</c> method.</summary>
    public static object To(object value, Type type)
    {
        type = Nullable.GetUnderlyingType(type) ?? type;
        if (type.IsInstanceOfType(value))
            return value;
        if (type == typeof(TimeSpan))
            return TimeSpan.FromSeconds((long)value);
        if (type.IsEnum)
            return Enum.Parse(
                type,
                ((string)value).Replace("_", "", StringComparison.Ordinal),
                ignoreCase: true
            );
        switch (value)
        {
            case string text:
                return type.GetMethod("Parse", [typeof(string)])!.Invoke(null, [text])!;
            case IReadOnlyDictionary<string, object> map:
                var of = type.GetGenericArguments()[1];
                var entries = (IDictionary)
                    Activator.CreateInstance(
                        typeof(Dictionary<,>).MakeGenericType(typeof(string), of)
                    )!;
                foreach (var (key, entry) in map)
                    entries.Add(key, To(entry, of));
                return entries;
            case IReadOnlyList<object> list:
                var items = Array.CreateInstance(type.GetGenericArguments()[0], list.Count);
                for (var i = 0; i < list.Count; i++)
                    items.SetValue(To(list[i], type.GetGenericArguments()[0]), i);
                return items;
            default:
                return Convert.ChangeType(value, type, CultureInfo.InvariantCulture);
        }
    }
}
