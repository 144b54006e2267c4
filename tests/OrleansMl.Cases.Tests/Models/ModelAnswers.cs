using System.Net.Http.Headers;
using System.Text.Json;

namespace OrleansMl.Cases.Tests.Models;

/// <summary>Compares predictions of the models in Cases/onnx with unbatched ONNX Runtime results.</summary>
internal static class ModelAnswers
{
    private const double Tolerance = 1e-4;

    /// <summary>The JSON of a case's file; a single request or answer as a list of one.</summary>
    public static JsonElement[] Read(string file)
    {
        var json = JsonSerializer.Deserialize<JsonElement>(
            File.ReadAllBytes(CasesSilo.File($"onnx/{file}"))
        );
        return
            json.ValueKind == JsonValueKind.Array
            && !file.Contains(".answer.", StringComparison.Ordinal)
            ? [.. json.EnumerateArray()]
            : [json];
    }

    /// <summary>Describes how a response differs from the expected one; null if it matches.</summary>
    public static async Task<string?> WrongAsync(
        CasesSilo silo,
        string model,
        JsonElement request,
        JsonElement expected
    )
    {
        using var body = new ByteArrayContent(JsonSerializer.SerializeToUtf8Bytes(request));
        body.Headers.ContentType = new MediaTypeHeaderValue("application/json");
        using var response = await silo.Http.PostAsync(
            $"/v2/models/{model}/infer",
            body,
            TestContext.Current.CancellationToken
        );
        var text = await response.Content.ReadAsStringAsync(TestContext.Current.CancellationToken);
        if (!response.IsSuccessStatusCode)
            return JsonSerializer.Deserialize<JsonElement>(text).GetProperty("error").GetString();
        var outputs = JsonSerializer.Deserialize<JsonElement>(text).GetProperty("outputs");
        foreach (var output in expected.EnumerateArray())
        {
            var name = output.GetProperty("name").GetString();
            var actual = outputs
                .EnumerateArray()
                .FirstOrDefault(other => other.GetProperty("name").GetString() == name);
            if (actual.ValueKind == JsonValueKind.Undefined || !AreSame(output, actual))
                return $"expected {output}, got {text}";
        }
        return null;
    }

    private static bool AreSame(JsonElement expected, JsonElement actual) =>
        JsonElement.DeepEquals(expected.GetProperty("shape"), actual.GetProperty("shape"))
        && expected.GetProperty("data").GetArrayLength()
            == actual.GetProperty("data").GetArrayLength()
        && expected
            .GetProperty("data")
            .EnumerateArray()
            .Zip(actual.GetProperty("data").EnumerateArray())
            .All(pair => IsSame(pair.First, pair.Second));

    private static bool IsSame(JsonElement expected, JsonElement actual) =>
        expected.ValueKind == JsonValueKind.Number && actual.ValueKind == JsonValueKind.Number
            ? Math.Abs(expected.GetDouble() - actual.GetDouble())
                <= Tolerance * Math.Max(1, Math.Abs(expected.GetDouble()))
            : JsonElement.DeepEquals(expected, actual);
}
