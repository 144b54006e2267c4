using System.Collections.Concurrent;
using System.Globalization;
using System.Reflection;
using System.Text.Json;
using OrleansMl.Contracts.Documents;

namespace OrleansMl.Core.Documents;

/// <summary>Validates options and serving policies against the ranges declared on their properties.</summary>
public static class DeclaredRanges
{
    private static readonly ConcurrentDictionary<Type, IReadOnlyList<PropertyInfo>> Properties =
        new();

    /// <summary>Returns range violations and the options' own validation errors, each with the key and the expected and actual values.</summary>
    /// <param name="prefix">The prefix for property names, such as <c>Section:</c>.</param>
    public static IEnumerable<string> Problems(object options, string prefix)
    {
        ArgumentNullException.ThrowIfNull(options);
        foreach (var property in Of(options.GetType()))
        {
            if (Problem(property, property.GetValue(options)) is { } problem)
                yield return $"{prefix}{property.Name}: {problem}";
        }
        foreach (var problem in (options as ICheckedOptions)?.Problems() ?? [])
            yield return $"{prefix}{problem}";
    }

    /// <summary>Validates a policy section recursively, naming keys as in JSON.</summary>
    /// <param name="section">The section, or null if it uses only defaults.</param>
    /// <param name="key">The section's key, such as <c>watch</c>; empty for a whole document.</param>
    public static IEnumerable<string> PolicyProblems(object? section, string key)
    {
        if (section is null || section.GetType().Assembly != typeof(RangeAttribute).Assembly)
            yield break;
        foreach (var property in Of(section.GetType()))
        {
            var value = property.GetValue(section);
            var name = JsonNamingPolicy.CamelCase.ConvertName(property.Name);
            if (key.Length > 0)
                name = $"{key}.{name}";
            if (Problem(property, value) is { } problem)
                yield return $"{name}: {problem}";
            var below = value is IEnumerable<object> list
                ? list.SelectMany((item, i) => PolicyProblems(item, $"{name}[{i}]"))
                : PolicyProblems(value, name);
            foreach (var inner in below)
                yield return inner;
        }
    }

    private static IReadOnlyList<PropertyInfo> Of(Type type) =>
        Properties.GetOrAdd(type, static type =>
            [
                .. type.GetProperties(BindingFlags.Instance | BindingFlags.Public)
                    .Where(property => property.CanWrite)
                    .OrderBy(property => property.MetadataToken),
            ]
        );

    private static string? Problem(PropertyInfo property, object? value)
    {
        if (value is null || property.GetCustomAttribute<RangeAttribute>() is not { } range)
            return null;
        var isTime = value is TimeSpan;
        var number = isTime
            ? ((TimeSpan)value).TotalSeconds
            : Convert.ToDouble(value, CultureInfo.InvariantCulture);
        if (range.Contains(number))
            return null;
        var least = Write(range.Least, isTime);
        var most = Write(range.Most, isTime);
        var expected = (range.Above, range.Most) switch
        {
            (false, double.PositiveInfinity) => $"{least} or more",
            (true, double.PositiveInfinity) => $"more than {least}",
            (true, _) => $"more than {least} and at most {most}",
            _ => $"{least} to {most}",
        };
        return $"expected {expected}, got {value}.";
    }

    private static string Write(double number, bool isTime) =>
        isTime ? $"{TimeSpan.FromSeconds(number)}"
        : Math.Abs(number) < long.MaxValue && number == Math.Floor(number) ? $"{(long)number}"
        : $"{number}";
}
