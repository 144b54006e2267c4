using Microsoft.AspNetCore.Builder;
using Microsoft.AspNetCore.Hosting;
using Microsoft.AspNetCore.Http;
using Microsoft.Extensions.Options;
using Microsoft.Net.Http.Headers;
using OrleansMl.Federated.Core.Devices;

namespace OrleansMl.Federated.Routes;

/// <summary>
/// Enables CORS for the device protocol from the configured origins. Devices present tokens, never cookies, so a page cannot act on its
/// visitor's behalf.
/// </summary>
internal sealed class DeviceOrigins(IOptions<DeviceOptions> options) : IStartupFilter
{
    // The longest that browsers cache a preflight response.
    private static readonly TimeSpan PreflightMaxAge = TimeSpan.FromHours(2);

    public Action<IApplicationBuilder> Configure(Action<IApplicationBuilder> next) =>
        app =>
        {
            if (options.Value.Origins is { Count: > 0 } origins)
                app.UseWhen(
                    context =>
                        context.Request.Path.StartsWithSegments(
                            DeviceEndpoints.Prefix,
                            StringComparison.OrdinalIgnoreCase
                        ),
                    devices =>
                        devices.UseCors(policy =>
                            policy
                                .WithOrigins([.. origins])
                                .WithMethods(
                                    HttpMethods.Get,
                                    HttpMethods.Head,
                                    HttpMethods.Post,
                                    HttpMethods.Put
                                )
                                .WithHeaders(
                                    HeaderNames.Authorization,
                                    HeaderNames.ContentType,
                                    HeaderNames.ContentRange,
                                    HeaderNames.IfNoneMatch,
                                    HeaderNames.IfRange,
                                    HeaderNames.Range
                                )
                                .WithExposedHeaders(
                                    HeaderNames.ContentRange,
                                    HeaderNames.ETag,
                                    HeaderNames.RetryAfter,
                                    UpdateEndpoint.ReceivedHeader
                                )
                                .SetPreflightMaxAge(PreflightMaxAge)
                        )
                );
            next(app);
        };
}
