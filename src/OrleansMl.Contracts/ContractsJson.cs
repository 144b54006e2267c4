using System.Text.Json;
using System.Text.Json.Serialization;

namespace OrleansMl.Contracts;

/// <summary>
/// The JSON format of the contract types, which the gateway, the client and grain storage all use. Property names are camelCase, enums and
/// ids are written as strings, and null values are omitted, except where a property's default is not null. A time without an
/// offset is UTC.
/// </summary>
public static class ContractsJson
{
    /// <summary>The read-only serializer options.</summary>
    public static JsonSerializerOptions Options { get; } = Create();

    private static JsonSerializerOptions Create()
    {
        var options = new JsonSerializerOptions(JsonSerializerDefaults.Web)
        {
            DefaultIgnoreCondition = JsonIgnoreCondition.WhenWritingNull,
            Converters =
            {
                new JsonStringEnumConverter(JsonNamingPolicy.CamelCase),
                new UtcTimeConverter(),
            },
            NumberHandling = JsonNumberHandling.AllowNamedFloatingPointLiterals,
        };
        options.MakeReadOnly(populateMissingResolver: true);
        return options;
    }
}
