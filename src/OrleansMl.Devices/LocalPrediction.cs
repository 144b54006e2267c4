using System.Collections.ObjectModel;
using System.Globalization;
using System.Text.Json.Nodes;

namespace OrleansMl.Devices;

/// <summary>
/// A model's outputs for one example, by output name. A value is a scalar such as a <see cref="float"/>, <see cref="long"/> or
/// <see cref="string"/>, or a flat array of them in row-major order.
/// </summary>
public sealed class LocalPrediction : ReadOnlyDictionary<string, object>
{
    internal LocalPrediction(IDictionary<string, object> outputs)
        : base(outputs) { }

    /// <summary>Returns the outputs as one line of JSON. Infinite and NaN values are written as null.</summary>
    public override string ToString() =>
        new JsonObject(
            this.Select(output => KeyValuePair.Create(output.Key, ToJson(output.Value)))
        ).ToJsonString();

    private static JsonNode? ToJson(object value) =>
        value switch
        {
            Array items => new JsonArray([.. items.Cast<object>().Select(ToJson)]),
            string text => JsonValue.Create(text),
            bool flag => JsonValue.Create(flag),
            float number => float.IsFinite(number) ? JsonValue.Create(number) : null,
            double number => double.IsFinite(number) ? JsonValue.Create(number) : null,
            _ => JsonValue.Create(((IConvertible)value).ToInt64(CultureInfo.InvariantCulture)),
        };
}
