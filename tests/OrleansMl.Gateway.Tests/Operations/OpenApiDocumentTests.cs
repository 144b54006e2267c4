using System.Runtime.CompilerServices;
using System.Text.Encodings.Web;
using System.Text.Json;
using System.Text.Json.Nodes;
using System.Text.RegularExpressions;
using Microsoft.AspNetCore.Http.Metadata;
using Microsoft.AspNetCore.Routing;
using Microsoft.Extensions.DependencyInjection;
using OrleansMl.Gateway.Operations;

namespace OrleansMl.Gateway.Tests.Operations;

/// <summary>docs/openapi.json is what the gateway serves.</summary>
public sealed partial class OpenApiDocumentTests(GatewayCluster cluster)
{
    private static readonly JsonSerializerOptions Indented = new()
    {
        WriteIndented = true,
        Encoder = JavaScriptEncoder.UnsafeRelaxedJsonEscaping,
    };

    [Fact]
    public async Task The_committed_document_is_the_served_one()
    {
        await using var gateway = await TestGateway.StartAsync(cluster);
        var served = (await gateway.GetAsync<JsonNode>("/openapi/v1.json")).AsObject();
        // The address differs between runs.
        served.Remove("servers");
        var text = served.ToJsonString(Indented) + "\n";
        var file = PathOf("docs", "openapi.json");
        if (Environment.GetEnvironmentVariable("OML_REGENERATE") == "1")
            await File.WriteAllTextAsync(file, text, TestContext.Current.CancellationToken);
        Assert.True(
            File.Exists(file)
                && await File.ReadAllTextAsync(file, TestContext.Current.CancellationToken) == text,
            "docs/openapi.json is out of date: run scripts/docs and commit it."
        );
    }

    [Fact]
    public async Task Every_operation_has_what_a_generated_client_needs()
    {
        await using var gateway = await TestGateway.StartAsync(cluster);
        var document = await gateway.GetAsync<JsonNode>("/openapi/v1.json");
        var endpoints = gateway
            .Services.AllRoutes()
            .ToLookup(endpoint => Plain(endpoint.RoutePattern.RawText!));
        var names = new HashSet<string>();
        var lacking = new List<string>();
        foreach (var (path, methods) in document["paths"]!.AsObject())
        {
            foreach (var (method, operation) in methods!.AsObject())
            {
                var route = $"{method.ToUpperInvariant()} {path}";
                var metadata = endpoints[Plain(path)]
                    .Single(endpoint =>
                        endpoint
                            .Metadata.GetMetadata<HttpMethodMetadata>()!
                            .HttpMethods.Contains(method, StringComparer.OrdinalIgnoreCase)
                    )
                    .Metadata;
                var name = operation!["operationId"]?.GetValue<string>() ?? "";
                if (!Name().IsMatch(name) || !names.Add(name))
                    lacking.Add($"{route}: an operation id of its own (WithName), not '{name}'");
                if (operation["summary"] is null)
                    lacking.Add($"{route}: what it does (WithSummary)");
                if (
                    method is "post" or "put" or "patch"
                    && operation["requestBody"] is null
                    && !metadata.OfType<DescribedBody>().Any()
                )
                    lacking.Add($"{route}: its body (Accepts, TakesBody or TakesNoBody)");
                if (!metadata.OfType<IProducesResponseTypeMetadata>().Any())
                    lacking.Add($"{route}: its answer (Produces)");
            }
        }
        Assert.True(lacking.Count == 0, string.Join('\n', lacking));
        foreach (var reference in References(document))
            Assert.NotNull(document["components"]!["schemas"]![reference]);
    }

    [Fact]
    public async Task The_request_bodies_of_predictions_are_described_with_their_members()
    {
        await using var gateway = await TestGateway.StartAsync(cluster);
        var paths = (await gateway.GetAsync<JsonNode>("/openapi/v1.json"))["paths"]!;

        var infer = Body("/v2/models/{model}/infer")["properties"]!["inputs"]!["items"]!;
        Assert.Superset(
            new HashSet<string> { "name", "shape", "datatype", "data" },
            infer["properties"]!.AsObject().Select(member => member.Key).ToHashSet()
        );
        Assert.Equal(
            "array",
            Body("/api/v1/models/{model}/predict")["properties"]!["instances"]!["type"]!.ToString()
        );
        Assert.NotNull(Body("/v2/repository/index")["properties"]?["ready"]);

        JsonNode Body(string path) =>
            paths[path]!["post"]!["requestBody"]!["content"]!["application/json"]!["schema"]!;
    }

    [Fact]
    public async Task Every_parameter_of_the_query_that_a_route_reads_is_described()
    {
        await using var gateway = await TestGateway.StartAsync(cluster);
        var document = await gateway.GetAsync<JsonNode>("/openapi/v1.json");
        var described = document["paths"]!
            .AsObject()
            .SelectMany(path => path.Value!.AsObject())
            .SelectMany(operation => operation.Value!["parameters"]?.AsArray() ?? [])
            .Where(parameter => parameter!["in"]!.ToString() == "query")
            .Select(parameter => parameter!["name"]!.ToString())
            .ToHashSet();
        var read = Directory
            .EnumerateFiles(PathOf("src", "OrleansMl.Gateway"), "*.cs", SearchOption.AllDirectories)
            .Where(file => !file.Contains("/obj/", StringComparison.Ordinal))
            .SelectMany(file => QueryKey().Matches(File.ReadAllText(file)))
            .Select(match => match.Groups["key"].Value)
            .ToHashSet();

        Assert.Contains("commandId", read);
        Assert.Empty(read.Except(described));
    }

    [GeneratedRegex("^[a-z][A-Za-z0-9]+$")]
    private static partial Regex Name();

    [GeneratedRegex(
        @"(QueryReading\.(Text|Integer|OptionalInteger)\(\s*[\w.]+,\s*|Query\[\s*)""(?<key>\w+)"""
    )]
    private static partial Regex QueryKey();

    [GeneratedRegex(@":\w+(?=\})")]
    private static partial Regex Constraint();

    private static string Plain(string route) => Constraint().Replace(route, "").Trim('/');

    private static IEnumerable<string> References(JsonNode? node) =>
        node switch
        {
            JsonObject value => value.SelectMany(member =>
                member.Key == "$ref"
                    ? [member.Value!.ToString().Split('/')[^1]]
                    : References(member.Value)
            ),
            JsonArray list => list.SelectMany(References),
            _ => [],
        };

    private static string PathOf(string folder, string name, [CallerFilePath] string here = "") =>
        Path.GetFullPath(
            Path.Combine(Path.GetDirectoryName(here)!, "..", "..", "..", folder, name)
        );
}
