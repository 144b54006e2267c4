using Microsoft.AspNetCore.Http;
using OrleansMl.Federated.Core.Devices;
using OrleansMl.Federated.Protocol;

namespace OrleansMl.Federated.Routes;

/// <summary>The request feature that holds the calling device.</summary>
internal sealed class DeviceCaller(DeviceClaims claims)
{
    public DeviceClaims Claims => claims;

    /// <summary>Returns the calling device's claims. Available on every route that requires a device.</summary>
    public static DeviceClaims Of(HttpContext context) =>
        (
            context.Features.Get<DeviceCaller>()
            ?? throw new InvalidOperationException(
                "Internal error: this route needs an authenticated device, but was registered without the filter that authenticates devices (DeviceAccess)."
            )
        ).Claims;

    /// <summary>Describes an HTTP or gRPC request to the code that all transports share.</summary>
    public static DeviceCall CallOf(HttpContext context) =>
        new(Of(context), context.RequestAborted)
        {
            Address = context.Connection.RemoteIpAddress,
            Disconnect = context.Abort,
        };
}
