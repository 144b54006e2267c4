using System.Collections;
using System.ComponentModel;
using System.Globalization;
using System.Reflection;
using OrleansMl.Core.Documents;

namespace OrleansMl.Hosting.Operations;

/// <summary>
/// Binds options and collects all errors, such as unknown keys and wrong types. The framework's binder ignores unknown keys, appends to default
/// lists and stops at the first error.
/// </summary>
internal sealed class ConfigurationReader(IConfiguration configuration)
{
    private readonly List<string> _errors = [];

    /// <summary>The errors so far, each naming its key.</summary>
    public IReadOnlyList<string> Errors => _errors;

    /// <summary>Binds a section to the options.</summary>
    public T Fill<T>(string section, T options)
        where T : class
    {
        Fill(configuration.GetSection(section), options);
        return options;
    }

    /// <summary>Reports unknown sections under a parent, or at the root if the parent is empty.</summary>
    public void CheckSections(ConfigurationSections sections, string parent)
    {
        var known = sections.Below(parent);
        var children = parent.Length == 0 ? configuration : configuration.GetSection(parent);
        foreach (var section in children.GetChildren())
        {
            if (!known.Contains(section.Key, StringComparer.OrdinalIgnoreCase))
                _errors.Add(Unknown(section.Path, section.Key, known));
        }
    }

    private void Fill(IConfigurationSection section, object options)
    {
        var properties = options
            .GetType()
            .GetProperties(BindingFlags.Public | BindingFlags.Instance)
            .Where(property => property.SetMethod is { IsPublic: true } || IsNested(property))
            .ToDictionary(property => property.Name, StringComparer.OrdinalIgnoreCase);
        foreach (var child in section.GetChildren())
        {
            if (!properties.TryGetValue(child.Key, out var property))
                _errors.Add(Unknown(child.Path, child.Key, properties.Keys));
            else if (
                TryRead(child, property.PropertyType, property.GetValue(options), out var value)
            )
                property.SetMethod?.Invoke(options, [value]);
        }
    }

    private bool TryRead(
        IConfigurationSection section,
        Type type,
        object? current,
        out object? value
    )
    {
        type = Nullable.GetUnderlyingType(type) ?? type;
        if (type == typeof(string))
        {
            value = section.Value;
            return NoChildren(section, "text");
        }
        if (IsStringList(type))
            return TryReadList(section, out value);
        if (type.IsAssignableFrom(typeof(Dictionary<string, string>)))
        {
            value = section
                .GetChildren()
                .ToDictionary(child => child.Key, child => child.Value ?? "");
            return true;
        }
        if (TryReadNamed(section, type, out value))
            return true;
        if (IsScalar(type))
            return TryReadScalar(section, type, out value);
        value = current ?? Activator.CreateInstance(type)!;
        Fill(section, value);
        return true;
    }

    // Binds a dictionary of options objects with user-defined names.
    private bool TryReadNamed(IConfigurationSection section, Type type, out object? value)
    {
        value = null;
        if (
            !type.IsGenericType
            || type.GetGenericTypeDefinition() != typeof(IDictionary<,>)
            || type.GetGenericArguments() is not [var key, var options]
            || key != typeof(string)
            || !options.IsClass
        )
            return false;
        var named = (IDictionary)
            Activator.CreateInstance(typeof(Dictionary<,>).MakeGenericType(key, options))!;
        foreach (var child in section.GetChildren())
        {
            var item = Activator.CreateInstance(options)!;
            Fill(child, item);
            named.Add(child.Key, item);
        }
        value = named;
        return true;
    }

    // A comma-separated value from the environment or command line overrides the file's list.
    private static bool TryReadList(IConfigurationSection section, out object? value)
    {
        var items = string.IsNullOrEmpty(section.Value)
            ? section.GetChildren().Select(child => child.Value ?? "")
            : section.Value.Split(
                ',',
                StringSplitOptions.TrimEntries | StringSplitOptions.RemoveEmptyEntries
            );
        value = items.ToList();
        return true;
    }

    private bool TryReadScalar(IConfigurationSection section, Type type, out object? value)
    {
        value = null;
        if (!NoChildren(section, Describe(type)))
            return false;
        try
        {
            var text = section.Value ?? "";
            value = type.IsEnum
                ? Enum.Parse(type, text, ignoreCase: true)
                : TypeDescriptor.GetConverter(type).ConvertFromInvariantString(text);
            if (type.IsEnum && !Enum.IsDefined(type, value!))
                throw new FormatException();
            return value is not null;
        }
        catch (Exception e)
            when (e
                    is FormatException
                        or ArgumentException
                        or OverflowException
                        or NotSupportedException
            )
        {
            _errors.Add($"{section.Path}: expected {Describe(type)}, got '{section.Value}'.");
            return false;
        }
    }

    private bool NoChildren(IConfigurationSection section, string expected)
    {
        if (!section.GetChildren().Any())
            return true;
        _errors.Add($"{section.Path}: expected {expected}, got an object or a list.");
        return false;
    }

    private static bool IsNested(PropertyInfo property) =>
        !IsScalar(property.PropertyType)
        && property.PropertyType != typeof(string)
        && !typeof(IEnumerable).IsAssignableFrom(property.PropertyType);

    private static bool IsScalar(Type type) =>
        type.IsPrimitive
        || type.IsEnum
        || type == typeof(decimal)
        || type == typeof(TimeSpan)
        || type == typeof(Uri);

    private static bool IsStringList(Type type) => type.IsAssignableFrom(typeof(List<string>));

    private static string Describe(Type type)
    {
        if (type.IsEnum)
            return string.Join(" or ", Enum.GetNames(type));
        if (type == typeof(bool))
            return "true or false";
        if (type == typeof(double) || type == typeof(float) || type == typeof(decimal))
            return "a number";
        if (type == typeof(TimeSpan))
            return "a duration as hh:mm:ss";
        return type == typeof(Uri)
            ? "an address"
            : string.Create(CultureInfo.InvariantCulture, $"an integer ({type.Name})");
    }

    private static string Unknown(string path, string key, IEnumerable<string> known)
    {
        var names = known.Order(StringComparer.Ordinal).ToList();
        var nearest = NearestName.Find(key, names);
        return nearest is null
            ? $"{path}: unknown key; expected one of {string.Join(", ", names)}."
            : $"{path}: unknown key; did you mean {nearest}?";
    }
}
