using System.Text.Json;
using System.Text.Json.Serialization;

namespace OrleansMl.Contracts;

/// <summary>
/// The JSON format of the contracts: camelCase, enums and ids as strings, nulls omitted. The gateway, the client and grain storage all use
/// this format.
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
            Converters = { new JsonStringEnumConverter(JsonNamingPolicy.CamelCase) },
            NumberHandling = JsonNumberHandling.AllowNamedFloatingPointLiterals,
        };
        options.MakeReadOnly(populateMissingResolver: true);
        return options;
    }
}
