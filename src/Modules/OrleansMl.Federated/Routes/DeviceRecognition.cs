using Microsoft.AspNetCore.Builder;
using Microsoft.AspNetCore.Hosting;
using Microsoft.AspNetCore.Http;
using OrleansMl.Contracts.Trust;
using OrleansMl.Core.Security;
using OrleansMl.Federated.Core.Devices;
using OrleansMl.Federated.Protocol.Grpc;
using OrleansMl.Gateway.Security;

namespace OrleansMl.Federated.Routes;

/// <summary>
/// Recognizes device tokens early, so that devices get their own rate limits instead of the low per-address limit for unauthenticated requests;
/// thousands may share an address. On other paths a device token is an unknown key.
/// </summary>
internal sealed class DeviceRecognition(DeviceTokens tokens) : IStartupFilter
{
    private const string Bearer = "Bearer ";

    // A device has no permissions outside the device routes.
    private static readonly Caller Device = new(
        new AccessGrant("device", Permission.None, ModelPatterns.Any)
    );

    public Action<IApplicationBuilder> Configure(Action<IApplicationBuilder> next) =>
        app =>
        {
            app.Use(
                (HttpContext context, RequestDelegate go) =>
                {
                    if (
                        IsDeviceRoute(context.Request.Path)
                        && Verify(context.Request, out var claims) == TokenVerdict.Good
                    )
                    {
                        context.Features.Set(new DeviceCaller(claims));
                        context.Features.Set(Device);
                    }
                    return go(context);
                }
            );
            next(app);
        };

    private static bool IsDeviceRoute(PathString path) =>
        path.StartsWithSegments(DeviceEndpoints.Prefix, StringComparison.OrdinalIgnoreCase)
        || path.StartsWithSegments(DeviceGrpcService.Path, StringComparison.Ordinal);

    /// <summary>Verifies a request's token.</summary>
    public TokenVerdict Verify(HttpRequest request, out DeviceClaims claims) =>
        tokens.Verify(GetBearerToken(request), out claims);

    /// <summary>Returns the request's bearer token; empty if there is none.</summary>
    public static ReadOnlySpan<char> GetBearerToken(HttpRequest request)
    {
        var shown = request.Headers.Authorization.ToString();
        return shown.StartsWith(Bearer, StringComparison.OrdinalIgnoreCase)
            ? shown.AsSpan(Bearer.Length).Trim()
            : default;
    }
}
