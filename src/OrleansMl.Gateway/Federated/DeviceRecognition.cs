using Microsoft.AspNetCore.Builder;
using Microsoft.AspNetCore.Hosting;
using Microsoft.AspNetCore.Http;
using OrleansMl.Contracts.Trust;
using OrleansMl.Core.Federated.Devices;
using OrleansMl.Core.Security;
using OrleansMl.Gateway.Federated.Grpc;
using OrleansMl.Gateway.Security;

namespace OrleansMl.Gateway.Federated;

/// <summary>
/// Knows devices by their tokens before all else. Requests without a good key are held to a small rate an address; thousands of devices
/// may share one, and have rates of their own. On every other path a device's token is an unknown key.
/// </summary>
internal sealed class DeviceRecognition(DeviceTokens tokens) : IStartupFilter
{
    private const string Bearer = "Bearer ";

    // It may do nothing but what the devices' own routes allow.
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
                        IsOfDevices(context.Request.Path)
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

    private static bool IsOfDevices(PathString path) =>
        path.StartsWithSegments(DeviceEndpoints.Prefix, StringComparison.OrdinalIgnoreCase)
        || path.StartsWithSegments(DeviceGrpcService.Path, StringComparison.Ordinal);

    /// <summary>Looks at the token that a request shows.</summary>
    public TokenVerdict Verify(HttpRequest request, out DeviceClaims claims) =>
        tokens.Verify(Shown(request), out claims);

    /// <summary>What a request shows as bearer token; empty: nothing.</summary>
    public static ReadOnlySpan<char> Shown(HttpRequest request)
    {
        var shown = request.Headers.Authorization.ToString();
        return shown.StartsWith(Bearer, StringComparison.OrdinalIgnoreCase)
            ? shown.AsSpan(Bearer.Length).Trim()
            : default;
    }
}
