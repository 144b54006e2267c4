using System.Net;
using System.Net.Http.Json;
using System.Text;
using System.Text.Json.Nodes;
using System.Text.RegularExpressions;

namespace OrleansMl.Silo.Tests.Serving;

/// <summary>Takes the lists from the running silo's OpenAPI document, so that a new route or field needs no change here.</summary>
public sealed partial class LongListTests(HostileSilo silo) : IClassFixture<HostileSilo>
{
    private static readonly string LongList = $"[{string.Join(',', new int[200_001])}]";

    private static CancellationToken Token => TestContext.Current.CancellationToken;

    [Fact]
    public async Task Every_list_of_every_route_is_rejected_before_it_is_parsed()
    {
        using var http = new HttpClient { BaseAddress = silo.Silo.Http };
        var document = (await http.GetFromJsonAsync<JsonNode>("/openapi/v1.json", Token))!;
        List<string> wrong = [];
        var routes = 0;

        foreach (var (path, operations) in document["paths"]!.AsObject())
        {
            foreach (var (method, operation) in operations!.AsObject())
            {
                var schema = operation!["requestBody"]?["content"]?["application/json"]?["schema"];
                var bodies = FindLists(schema, document, depth: 0).Distinct().ToList();
                routes += Math.Sign(bodies.Count);
                foreach (var body in bodies)
                {
                    using var request = new HttpRequestMessage(new(method), Fill(path));
                    request.Content = new StringContent(
                        body.Replace("*", LongList, StringComparison.Ordinal),
                        Encoding.UTF8,
                        "application/json"
                    );
                    using var response = await http.SendAsync(request, Token);
                    var text = await response.Content.ReadAsStringAsync(Token);
                    if (!IsRejection(path, response.StatusCode, text))
                        wrong.Add($"{method} {path} {body}: {response.StatusCode} {text}");
                }
            }
        }

        Assert.True(routes > 20, $"{routes}");
        Assert.True(wrong.Count == 0, string.Join('\n', wrong));
    }

    private static bool IsRejection(string path, HttpStatusCode status, string error) =>
        status switch
        {
            // Some readers write straight to tensors, and stop at the first item that does not fit.
            HttpStatusCode.BadRequest => StreamedRoute().IsMatch(path)
                || error.Contains(
                    "the list is too long; expected at most",
                    StringComparison.Ordinal
                ),
            // A device's route does not read the body of a caller that is no device.
            HttpStatusCode.Unauthorized => path.StartsWith("/fl/", StringComparison.Ordinal),
            _ => false,
        };

    private static string Fill(string path) =>
        Parameter()
            .Replace(path, match => match.Value is "{version}" or "{reference}" ? "1" : "echo");

    /// <summary>Returns a body for each list of a schema, with a star in the list's place.</summary>
    private static IEnumerable<string> FindLists(JsonNode? schema, JsonNode document, int depth)
    {
        if (schema is not JsonObject || depth > 2)
            return [];
        if ((string?)schema["$ref"] is { } reference)
            return FindLists(
                document["components"]!["schemas"]![reference.Split('/')[^1]],
                document,
                depth
            );
        if (schema["items"] is not null)
            return ["*"];

        var alternatives = (schema["oneOf"] ?? schema["anyOf"] ?? schema["allOf"])?.AsArray() ?? [];
        return alternatives
            .SelectMany(alternative => FindLists(alternative, document, depth))
            .Concat(
                (schema["properties"]?.AsObject() ?? []).SelectMany(property =>
                    FindLists(property.Value, document, depth + 1)
                        .Select(inner => $"{{\"{property.Key}\":{inner}}}")
                )
            );
    }

    [GeneratedRegex(@"\{\w+\}")]
    private static partial Regex Parameter();

    [GeneratedRegex(
        @"/models/\{model\}(/versions/\{\w+\})?/(infer|predict|jobs)$",
        RegexOptions.ExplicitCapture
    )]
    private static partial Regex StreamedRoute();
}
