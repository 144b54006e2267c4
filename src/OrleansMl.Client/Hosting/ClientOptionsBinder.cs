using System.ComponentModel;
using System.Reflection;
using Microsoft.Extensions.Configuration;
using Microsoft.Extensions.Options;
using OrleansMl.Client.Serving.Resilience;

namespace OrleansMl.Client.Hosting;

/// <summary>
/// Reads the client's options from configuration. The standard .NET binder is not used, because it would keep the default endpoint in
/// addition to the configured ones. The standard binder would also parse a timeout of <c>1</c> as one day.
/// </summary>
internal static class ClientOptionsBinder
{
    /// <exception cref="OptionsValidationException">A key is unknown, or a value has the wrong type.</exception>
    public static void Bind(IConfiguration section, object options)
    {
        var properties = options.GetType().GetProperties().Where(IsConfigurable).ToList();
        foreach (var entry in section.GetChildren())
        {
            var property = properties.Find(p =>
                p.Name.Equals(entry.Key, StringComparison.OrdinalIgnoreCase)
            )
                ?? throw Invalid(
                    $"{entry.Path} is not an option: expected one of {string.Join(", ", properties.Select(p => p.Name))}."
                );

            property.SetValue(
                options,
                Read(entry, property.PropertyType, property.GetValue(options))
            );
        }
    }

    private static bool IsConfigurable(PropertyInfo property) =>
        property.PropertyType.IsValueType
        || property.PropertyType == typeof(string)
        || property.PropertyType == typeof(IReadOnlyList<Uri>)
        || IsGroup(property.PropertyType);

    private static bool IsGroup(Type type) =>
        type == typeof(HedgingOptions) || type == typeof(BreakerOptions);

    private static object? Read(IConfigurationSection entry, Type type, object? current)
    {
        if (type == typeof(IReadOnlyList<Uri>))
            return ReadEndpoints(entry);

        if (IsGroup(type))
        {
            if (entry.Value is not null && !(bool)ReadValue(entry, typeof(bool)))
                return null;

            var group = current ?? Activator.CreateInstance(type)!;
            Bind(entry, group);
            return group;
        }

        return type == typeof(string)
            ? entry.Value
            : ReadValue(entry, Nullable.GetUnderlyingType(type) ?? type);
    }

    // One value with commas, which an environment variable can hold, replaces a list from a file.
    private static List<Uri> ReadEndpoints(IConfigurationSection entry) =>
        [
            .. (
                entry.Value?.Split(
                    ',',
                    StringSplitOptions.TrimEntries | StringSplitOptions.RemoveEmptyEntries
                ) ?? entry.GetChildren().Select(child => child.Value ?? "")
            ).Select(text =>
                Uri.TryCreate(text, UriKind.Absolute, out var address)
                    ? address
                    : throw Invalid(
                        $"{entry.Path}: expected an address such as http://127.0.0.1:8080, got '{text}'."
                    )
            ),
        ];

    private static object ReadValue(IConfigurationSection entry, Type type)
    {
        var text = entry.Value ?? "";
        var lacksUnit = type == typeof(TimeSpan) && !text.Contains(':', StringComparison.Ordinal);
        try
        {
            if (!lacksUnit)
                return TypeDescriptor.GetConverter(type).ConvertFromInvariantString(text)!;
        }
        catch (Exception error)
            when (error is FormatException or ArgumentException or OverflowException)
        {
            // Reported below, with the key.
        }

        throw Invalid($"{entry.Path}: expected {Describe(type)}, got '{text}'.");
    }

    private static string Describe(Type type) =>
        type switch
        {
            { IsEnum: true } => $"one of {string.Join(", ", Enum.GetNames(type))}",
            _ when type == typeof(TimeSpan) => "a duration such as 00:00:05",
            _ when type == typeof(bool) => "true or false",
            _ when type == typeof(double) => "a number",
            _ => "an integer",
        };

    public static OptionsValidationException Invalid(string message) =>
        new(Options.DefaultName, typeof(OrleansMlClientOptions), [message]);
}
