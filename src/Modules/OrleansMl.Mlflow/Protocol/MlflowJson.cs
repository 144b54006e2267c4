using System.Collections;
using System.Text.Json;
using System.Text.Json.Serialization;
using System.Text.Json.Serialization.Metadata;
using Microsoft.AspNetCore.Http;

namespace OrleansMl.Mlflow.Protocol;

/// <summary>Writes responses as MLflow does: snake_case names, no nulls or empty lists, and NaN and the infinities as strings.</summary>
internal static class MlflowJson
{
    private static readonly byte[] Empty = "{}"u8.ToArray();

    public static JsonSerializerOptions Options { get; } =
        new()
        {
            PropertyNamingPolicy = JsonNamingPolicy.SnakeCaseLower,
            DefaultIgnoreCondition = JsonIgnoreCondition.WhenWritingNull,
            NumberHandling = JsonNumberHandling.AllowNamedFloatingPointLiterals,
            Converters = { new JsonStringEnumConverter(JsonNamingPolicy.SnakeCaseUpper) },
            TypeInfoResolver = new DefaultJsonTypeInfoResolver { Modifiers = { OmitEmptyLists } },
        };

    /// <summary>Writes an object, or <c>{}</c> for null.</summary>
    public static async Task WriteAsync(HttpContext context, object? value)
    {
        var response = context.Response;
        response.ContentType = "application/json";
        if (value is null)
        {
            response.ContentLength = Empty.Length;
            await response.Body.WriteAsync(Empty, context.RequestAborted);
            return;
        }
        await JsonSerializer.SerializeAsync(response.Body, value, Options, context.RequestAborted);
    }

    private static void OmitEmptyLists(JsonTypeInfo type)
    {
        foreach (var property in type.Properties)
        {
            if (
                property.PropertyType != typeof(string)
                && property.PropertyType.IsAssignableTo(typeof(IEnumerable))
            )
                property.ShouldSerialize = (_, value) =>
                    value is not (null or ICollection { Count: 0 });
        }
    }
}
