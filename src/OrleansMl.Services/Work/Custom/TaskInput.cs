using System.ComponentModel.DataAnnotations;
using System.Text.Json;
using System.Text.Json.Nodes;
using System.Text.Json.Serialization;
using System.Text.Json.Serialization.Metadata;
using OrleansMl.Contracts;
using OrleansMl.Core.Documents;
using OrleansMl.Core.Flows;
using OrleansMl.Core.Operations;

namespace OrleansMl.Services.Work.Custom;

/// <summary>
/// Reads a custom task's document. Hosts use ordinary .NET types, such as positional records, GUIDs and dates, which the parser of
/// the built-in documents does not support.
/// </summary>
internal static class TaskInput
{
    private const int MaxLength = 256 << 10;

    private static readonly JsonSerializerOptions Json = new(ContractsJson.Options)
    {
        IncludeFields = true,
        // A flow's parameters are strings.
        NumberHandling = JsonNumberHandling.AllowReadingFromString,
        RespectNullableAnnotations = true,
        RespectRequiredConstructorParameters = true,
        TypeInfoResolver = new DefaultJsonTypeInfoResolver { Modifiers = { AddValidation } },
    };

    public static T Read<T>(string kind, string document)
    {
        var root = Parse(kind, document);
        try
        {
            MatchKeys(root, typeof(T), "");
            return root.Deserialize<T>(Json)!;
        }
        catch (Exception error)
            when (error
                    is JsonException
                        or ValidationException
                        or ArgumentException
                        or NotSupportedException
            )
        {
            throw new InvalidInputException($"Invalid input for '{kind}': {error.Message}", error);
        }
    }

    public static JsonObject Parse(string kind, string document)
    {
        if (document.Length > MaxLength)
            throw new InvalidInputException(
                $"Invalid input for '{kind}': expected at most {MaxLength} characters, got {document.Length}."
            );

        return ParseJsonOrYaml(document) as JsonObject
            ?? throw new InvalidInputException(
                $"Invalid input for '{kind}': expected a mapping of keys to values. Use {{}} for an empty one."
            );
    }

    // JSON is tried first because the YAML conversion rounds decimals to doubles.
    private static JsonNode? ParseJsonOrYaml(string document)
    {
        try
        {
            return JsonNode.Parse(
                document,
                documentOptions: new() { AllowDuplicateProperties = false }
            );
        }
        catch (JsonException)
        {
            return JsonNode.Parse(YamlJson.Convert(document));
        }
    }

    /// <summary>Renames keys to their properties' JSON names, so that YAML can use snake_case and C# callers PascalCase.</summary>
    private static void MatchKeys(JsonNode? node, Type type, string path)
    {
        if (node is null)
            return;

        var info = Json.GetTypeInfo(Nullable.GetUnderlyingType(type) ?? type);
        switch (info.Kind, node)
        {
            case (JsonTypeInfoKind.Object, JsonObject mapping):
                MatchProperties(mapping, info, path);
                break;
            case (JsonTypeInfoKind.Dictionary, JsonObject entries):
                foreach (var (key, value) in entries)
                    MatchKeys(value, info.ElementType!, $"{path}.{key}");
                break;
            case (JsonTypeInfoKind.Enumerable, JsonArray items):
                foreach (var (index, item) in items.Index())
                    MatchKeys(item, info.ElementType!, $"{path}[{index}]");
                break;
            default:
                RequireConvertible(node, info, path);
                break;
        }
    }

    private static void MatchProperties(JsonObject mapping, JsonTypeInfo info, string path)
    {
        var entries = mapping.ToList();
        mapping.Clear();
        foreach (var (key, value) in entries)
        {
            var keyPath = $"{path}.{key}".TrimStart('.');
            var property = info.Properties.FirstOrDefault(property =>
                StepValues.AreAlike(property.Name, key)
            )
                ?? throw new JsonException(
                    $"unknown key '{keyPath}'{NearestName.Hint(key, [.. info.Properties.Select(known => Declarations.Write(known.Name))])}"
                );
            if (!mapping.TryAdd(property.Name, value))
                throw new JsonException($"the key '{keyPath}' is given twice.");

            if (property.CustomConverter is null)
                MatchKeys(value, property.PropertyType, keyPath);
        }
    }

    // The serializer's own error names the enclosing record and a byte position in text that the user never wrote.
    private static void RequireConvertible(JsonNode node, JsonTypeInfo info, string path)
    {
        try
        {
            _ = node.Deserialize(info);
        }
        catch (JsonException error)
        {
            var expected = info switch
            {
                { Type.IsEnum: true } => $"one of {string.Join(", ", Enum.GetNames(info.Type))}",
                { Kind: JsonTypeInfoKind.Enumerable } => "a list",
                { Kind: JsonTypeInfoKind.None } => $"a value of type {info.Type.Name}",
                _ => "a mapping",
            };
            throw new JsonException(
                $"{path}: expected {expected}, got {string.Concat(node.ToJsonString().Take(100))}.",
                error
            );
        }
    }

    private static void AddValidation(JsonTypeInfo info)
    {
        if (info.Kind is not JsonTypeInfoKind.Object)
            return;

        info.OnDeserialized += value =>
        {
            // Validator does not see the attributes on a positional record's parameters.
            foreach (var property in info.Properties)
            {
                if (
                    property is
                    { Get: { } get, AssociatedParameter.AttributeProvider: { } parameter }
                )
                    Validator.ValidateValue(
                        get(value),
                        new ValidationContext(value) { DisplayName = property.Name },
                        parameter.GetCustomAttributes(inherit: false).OfType<ValidationAttribute>()
                    );
            }
            Validator.ValidateObject(
                value,
                new ValidationContext(value),
                validateAllProperties: true
            );
        };
    }
}
