using System.Diagnostics.CodeAnalysis;
using System.Text.Json;
using System.Text.Json.Serialization;

namespace OrleansMl.Client.Grains;

/// <summary>The JSON Lines format in which an app's objects are imported.</summary>
[RequiresDynamicCode("Serializes rows by reflection.")]
[RequiresUnreferencedCode("Serializes rows by reflection.")]
internal static class RowJson
{
    // Fields are included because a row type with public fields would otherwise lose those columns without notice.
    public static JsonSerializerOptions Options { get; } =
        new()
        {
            IncludeFields = true,
            NumberHandling = JsonNumberHandling.AllowNamedFloatingPointLiterals,
            Converters = { new JsonStringEnumConverter() },
        };

    public static ReadOnlyMemory<byte> LineEnd { get; } = "\n"u8.ToArray();
}
