using System.Text;
using System.Text.Json;
using Microsoft.AspNetCore.Http;
using Microsoft.AspNetCore.Http.Features;
using Microsoft.AspNetCore.Routing;
using Microsoft.Extensions.DependencyInjection;
using OrleansMl.Contracts;
using OrleansMl.Gateway.Security;

namespace OrleansMl.Console.ActionForms;

/// <summary>
/// Calls the API's own endpoints in this process, in the name of a page's viewer. The endpoint's access rule, audit record and
/// validation apply as they do to a request over the network, so the console cannot do more than the API, or do it differently.
/// </summary>
internal sealed class ApiCalls(EndpointDataSource routes, IServiceProvider services)
{
    private const string Root = "/api/v1/";

    private readonly AccessMiddleware _access = ActivatorUtilities.CreateInstance<AccessMiddleware>(
        services,
        (RequestDelegate)RunEndpointAsync
    );

    /// <summary>Returns the response's JSON, or the default value if it has no body. A rejection is thrown as the endpoint's exception.</summary>
    public static async Task<T> SendAsync<T>(HttpContext page, ApiRequest request)
    {
        var calls = page.RequestServices.GetRequiredService<ApiCalls>();
        using var response = new MemoryStream();
        var call = calls.CreateContext(page, request, response);
        await calls._access.AuthorizeAsync(call, Caller.Of(page));
        await call.Response.CompleteAsync();
        if (call.Response.StatusCode >= StatusCodes.Status400BadRequest)
            throw new InvalidOperationException(
                $"{request.Method} {call.Request.Path} returned {call.Response.StatusCode} without an error."
            );

        return response.Length == 0
            ? default!
            : JsonSerializer.Deserialize<T>(response.ToArray(), ContractsJson.Options)!;
    }

    private static async Task RunEndpointAsync(HttpContext call)
    {
        await call.GetEndpoint()!.RequestDelegate!(call);
        AuditTrail.AddDetail(call, "from the console");
    }

    private static void SetBody(HttpContext call, HttpContext page, ApiRequest request)
    {
        var target = call.Request;
        if (request.ForwardsBody)
        {
            call.Features.Set(page.Features.Get<IHttpMaxRequestBodySizeFeature>());
            target.ContentType = page.Request.ContentType;
            target.ContentLength = page.Request.ContentLength;
            target.Body = page.Request.Body;
            return;
        }

        var (type, bytes) = request switch
        {
            { Yaml: { } yaml } => ("application/yaml", Encoding.UTF8.GetBytes(yaml)),
            { Json: { } json } => (
                "application/json",
                JsonSerializer.SerializeToUtf8Bytes(json, ContractsJson.Options)
            ),
            _ => ((string?)null, Array.Empty<byte>()),
        };
        target.ContentType = type;
        target.ContentLength = bytes.Length;
        target.Body = new MemoryStream(bytes);
    }

    private DefaultHttpContext CreateContext(HttpContext page, ApiRequest request, Stream response)
    {
        var endpoint = FindEndpoint(request);
        var call = new DefaultHttpContext
        {
            RequestServices = page.RequestServices,
            RequestAborted = page.RequestAborted,
            Connection = { RemoteIpAddress = page.Connection.RemoteIpAddress },
            Response = { Body = response },
        };
        call.SetEndpoint(endpoint);
        var path = Root + request.Route;
        foreach (var (parameter, value) in endpoint.RoutePattern.Parameters.Zip(request.Values))
        {
            call.Request.RouteValues[parameter.Name] = value;
            path = path.Replace($"{{{parameter.Name}}}", value, StringComparison.Ordinal);
        }

        call.Request.Method = request.Method;
        call.Request.Path = new PathString(path);
        call.Request.QueryString = QueryString.Create(
            request
                .Query.Where(parameter => parameter.Value is not null)
                .Select(parameter => KeyValuePair.Create(parameter.Name, parameter.Value))
        );
        SetBody(call, page, request);
        return call;
    }

    private RouteEndpoint FindEndpoint(ApiRequest request) =>
        routes
            .Endpoints.OfType<RouteEndpoint>()
            .FirstOrDefault(route =>
                route.RoutePattern.RawText?.TrimEnd('/') == Root + request.Route
                && route.Metadata.GetMetadata<HttpMethodMetadata>() is { } metadata
                && metadata.HttpMethods.Contains(request.Method, StringComparer.Ordinal)
            )
        ?? throw new InvalidOperationException(
            $"The API has no route {request.Method} {Root}{request.Route}."
        );
}
