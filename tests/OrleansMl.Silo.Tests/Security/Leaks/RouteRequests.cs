using System.Text.Json.Nodes;
using Google.Protobuf.Reflection;
using Microsoft.AspNetCore.Routing;
using Microsoft.AspNetCore.Routing.Patterns;
using OrleansMl.Contracts.Trust;
using OrleansMl.Federated;
using OrleansMl.Gateway.Security;

namespace OrleansMl.Silo.Tests.Security.Leaks;

/// <summary>Generates the requests of a route from OpenAPI, and those of a gRPC method from its descriptor.</summary>
internal static class RouteRequests
{
    private static readonly ServiceDescriptor[] GrpcServices =
    [
        .. new[] { typeof(AccessRequirement).Assembly, typeof(FederatedModule).Assembly }
            .SelectMany(assembly => assembly.GetTypes())
            .Where(type => type.Name.EndsWith("Reflection", StringComparison.Ordinal))
            .Select(type => type.GetProperty("Descriptor")?.GetValue(null))
            .OfType<FileDescriptor>()
            .SelectMany(file => file.Services),
    ];

    public static Endpoint Of(RouteEndpoint route, string verb, JsonNode openApi, Victim victim)
    {
        var path = PathOf(route, (parameter, _) => $"{{{parameter}}}");
        var name = $"{verb} {path}";
        var isRead =
            verb is "GET"
            || Endpoints.IsRead(
                name,
                route.Metadata.GetMetadata<AccessRequirement>()?.Any ?? Permission.None
            );
        if (route.Metadata.Any(metadata => metadata.GetType().Name is "GrpcMethodMetadata"))
        {
            var message = GrpcServices
                .SelectMany(service => service.Methods)
                .FirstOrDefault(method => path == $"/{method.Service.FullName}/{method.Name}")
                ?.InputType;
            var bodies = message is null
                ? ["{}"]
                : SampleJson.Of(JsonSchemas.Of(message), parent: "grpc");
            return new(
                name,
                Protocol.Grpc,
                isRead,
                [.. bodies.Select(body => new Request(path, body))]
            )
            {
                Message = message,
            };
        }

        var protocol = path.StartsWith("/console", StringComparison.Ordinal)
            ? Protocol.Console
            : Protocol.Http;
        var requests = openApi["paths"]![path]?[verb.ToLowerInvariant()] is { } operation
            ? Described(route, name, operation, openApi)
            : Undescribed(route, verb, protocol, victim);
        return new(name, protocol, isRead, [.. requests.Distinct()]);
    }

    private static IEnumerable<Request> Described(
        RouteEndpoint route,
        string name,
        JsonNode operation,
        JsonNode openApi
    )
    {
        var parameters = (operation["parameters"]?.AsArray() ?? []).Where(parameter =>
            $"{parameter!["in"]}" is "query"
        );
        var query = JsonSchemas.OfFields(
            parameters.Select(parameter =>
                (
                    $"{parameter!["name"]}",
                    parameter["schema"]!.DeepClone(),
                    parameter["required"] is not null
                )
            )
        );
        var queries = SampleJson
            .Of(query, openApi)
            .Select(json => QueryOf(JsonNode.Parse(json)!))
            .ToList();

        var content = name.StartsWith("GET ", StringComparison.Ordinal)
            ? null
            : operation["requestBody"]?["content"];
        var schema = content?["application/json"]?["schema"];
        if (
            content?["application/yaml"] is not null
            || (schema is not null && Samples.HasDocumentsFor(name))
        )
            return from document in Samples.DocumentsFor(name)
                from address in AddressesOf(route, document.TaskKind)
                select new Request(
                    $"{address}?{queries[0]}",
                    document.Text,
                    Samples.ContentTypeOf(document.Text)
                )
                {
                    HasDocument = true,
                };

        var (type, bodies) =
            schema is not null ? ("application/json", SampleJson.Of(schema, openApi))
            : content?[Sender.Multipart] is not null ? (Sender.Multipart, [Samples.Csv])
            : content is not null ? ("text/csv", [Samples.Csv])
            : ((string?)null, new List<string> { "" });
        return from address in AddressesOf(route)
            from variant in Enumerable.Range(0, Math.Max(queries.Count, bodies.Count))
            select new Request(
                $"{address}?{queries[variant % queries.Count]}",
                bodies[variant % bodies.Count],
                type
            );
    }

    /// <summary>The console and MLflow's API have no schemas. They ignore unknown fields, so they get all fields that name the victim.</summary>
    private static IEnumerable<Request> Undescribed(
        RouteEndpoint route,
        string verb,
        Protocol protocol,
        Victim victim
    )
    {
        var fields = QueryOf(victim.Fields);
        foreach (var address in AddressesOf(route))
        {
            if (verb is "GET")
                yield return new(address);
            yield return verb is "GET" ? new($"{address}?{fields}")
            : protocol is Protocol.Console ? new(address, fields, Sender.Form)
            : new($"{address}?{fields}", victim.Fields.ToJsonString(), "application/json");
        }
    }

    private static IEnumerable<string> AddressesOf(RouteEndpoint route, string? taskKind = null)
    {
        // A route such as /trash/{kind}/{name} is tried for every kind.
        if (route.RoutePattern.GetParameter("kind") is not null)
            return Samples.KindWords.Select(kind => PathOf(route, (parameter, _) => parameter
                        is "kind"
                        ? kind.Key
                    : parameter is "name" ? kind.Value
                    : parameter is "project" ? "b"
                    : Samples.Text(parameter)));

        var first = route.RoutePattern.Parameters is [var subject, ..] ? subject.Name : null;
        var before = "";
        PathOf(route, (parameter, previous) => parameter == first ? before = previous : "");
        var slot = first is null ? "" : taskKind ?? Samples.Subject(before, first);
        return
        [
            PathOf(route, (parameter, _) => parameter == first ? slot : Samples.Text(parameter)),
        ];
    }

    /// <param name="fill">Returns the text for a parameter, given its name and the segment before it.</param>
    private static string PathOf(RouteEndpoint route, Func<string, string, string> fill)
    {
        List<string> segments = [];
        foreach (var segment in route.RoutePattern.PathSegments)
            segments.Add(
                string.Concat(
                    segment.Parts.Select(part =>
                        part switch
                        {
                            RoutePatternParameterPart parameter => fill(
                                parameter.Name,
                                segments.LastOrDefault() ?? ""
                            ),
                            RoutePatternLiteralPart literal => literal.Content,
                            _ => ((RoutePatternSeparatorPart)part).Content,
                        }
                    )
                )
            );
        return $"/{string.Join('/', segments)}";
    }

    private static string QueryOf(JsonNode fields) =>
        string.Join(
            '&',
            fields
                .AsObject()
                .Select(field =>
                    $"{field.Key}={(field.Value is JsonArray items ? items[0] : field.Value)}"
                )
        );
}
