using System.Collections;
using System.Collections.Concurrent;
using System.Globalization;
using System.Reflection;
using System.Text.Json;
using OrleansMl.Contracts.Documents;

namespace OrleansMl.Core.Documents;

/// <summary>Builds and caches mapping rules from a type's properties.</summary>
internal static class Declarations
{
    private static readonly ConcurrentDictionary<Type, MappingRule> Rules = new();

    public static MappingRule Of(Type type) =>
        Rules.GetOrAdd(type, static type => new MappingRule(type));

    /// <summary>Returns a type's declared keys, followed by those of its base type.</summary>
    public static IReadOnlyList<DocumentKey> KeysOf(Type type)
    {
        var fresh = Activator.CreateInstance(type)!;
        return
        [
            .. type.GetCustomAttributes<KeyAttribute>()
                .Select(key => new DocumentKey(key.Name!, new FlagRule(), key.Text)
                {
                    Required = true,
                }),
            .. type.GetProperties()
                .OrderByDescending(property => DepthOf(property.DeclaringType))
                .ThenBy(property => property.MetadataToken)
                .SelectMany(property =>
                    property
                        .GetCustomAttributes<KeyAttribute>()
                        .Select(key => KeyOf(property, key, fresh))
                ),
        ];
    }

    /// <summary>Returns the values of the keys specific to an instance's variant, as numbers. Booleans become 1 or 0.</summary>
    public static Dictionary<string, double> NumbersOf(object instance)
    {
        var rule = Of(instance.GetType());
        return rule.GetVariantKeys((string)rule.Choice!.Property!.GetValue(instance)!)
            .ToDictionary(
                key => key.Name,
                key =>
                    Convert.ToDouble(key.Property!.GetValue(instance), CultureInfo.InvariantCulture)
            );
    }

    /// <summary>Converts a C# name to its document spelling, such as <c>max_steps</c>.</summary>
    public static string Write(string name) => JsonNamingPolicy.SnakeCaseLower.ConvertName(name);

    private static int DepthOf(Type? type) => type is null ? 0 : 1 + DepthOf(type.BaseType);

    private static DocumentKey KeyOf(PropertyInfo property, KeyAttribute key, object fresh)
    {
        var rule = key.As is null ? RuleOf(property, property.PropertyType) : Of(key.As);
        var required =
            key.Required
            || property.IsDefined(typeof(System.Runtime.CompilerServices.RequiredMemberAttribute));
        return new DocumentKey(key.Name ?? Write(property.Name), rule, key.Text)
        {
            Property = property,
            Required = required,
            Unset = key.Unset,
            For = key.For?.Split(' ') ?? [],
            As = key.As,
            OrNone = key.OrNone,
            Default =
                required || key.Unset is not null ? null
                : key.As is not null ? DocumentKey.Empty
                : key.OrNone ? DocumentKey.None
                : DefaultOf(property.GetValue(fresh), rule),
        };
    }

    private static ValueRule RuleOf(PropertyInfo property, Type type)
    {
        type = Nullable.GetUnderlyingType(type) ?? type;
        if (property.GetCustomAttribute<FormAttribute>() is { } form)
            return form.Rule;
        // Without a constraint attribute, accept any value that fits the type.
        var count = property.GetCustomAttribute<CountAttribute>() ?? new CountAttribute(0, 1_000);
        if (type.IsGenericType)
        {
            if (type.GetGenericArguments() is [_, var value])
                return new MapRule(count.Keys, RuleOf(property, value), count.Most);
            var item = RuleOf(property, type.GetGenericArguments()[0]);
            return count.MostEach > 0
                ? new ListRule(item, 1, count.MostEach)
                : new ListRule(item, count.Least, count.Most);
        }
        if (property.GetCustomAttribute<WordsAttribute>() is { } words)
            return new ChoiceRule([.. words.Words]);
        if (type.IsEnum)
            return new ChoiceRule([.. Enum.GetNames(type).Select(Write)]);
        if (type == typeof(bool))
            return new FlagRule();
        if (property.GetCustomAttribute<TextAttribute>() is { } text)
            return new TextRule(text.Expected, text.MaxLength, text.Pattern);
        if (type == typeof(string))
            return new TextRule("a string", 1_000, null);
        var range = property.GetCustomAttribute<RangeAttribute>();
        if (range is null && !type.IsPrimitive)
            return Of(type);
        range ??= new RangeAttribute(int.MinValue, int.MaxValue);
        return type == typeof(double)
            ? new NumberRule(range.Least, range.Most, range.Above, range.Below)
            : new IntegerRule((long)range.Least, (long)range.Most);
    }

    /// <summary>Converts a property value to its document representation.</summary>
    private static object? DefaultOf(object? value, ValueRule rule) =>
        value switch
        {
            null or IDictionary => null,
            string or bool or double => value,
            TimeSpan time => (long)time.TotalSeconds,
            Enum word => ((ChoiceRule)rule).Choices.FirstOrDefault(choice =>
                choice
                    .Replace("_", "", StringComparison.Ordinal)
                    .Equals($"{word}", StringComparison.OrdinalIgnoreCase)
            ),
            IConvertible whole => Convert.ToInt64(whole, CultureInfo.InvariantCulture),
            IEnumerable list => list.Cast<object>()
                .Select(item => DefaultOf(item, ((ListRule)rule).Item)!)
                .ToList(),
            _ => rule is MappingRule ? DocumentKey.Empty : value.ToString(),
        };
}
