using Microsoft.AspNetCore.Http;
using OrleansMl.Core.Federated.Devices;

namespace OrleansMl.Gateway.Federated;

/// <summary>The device that asks, as a request's feature.</summary>
internal sealed class DeviceCaller(DeviceClaims claims)
{
    public DeviceClaims Claims => claims;

    /// <summary>Who asks; there is one on all routes that need a device.</summary>
    public static DeviceClaims Of(HttpContext context) =>
        (
            context.Features.Get<DeviceCaller>()
            ?? throw new InvalidOperationException(
                "Internal error: this route needs an authenticated device, but was registered without the filter that authenticates devices (DeviceAccess)."
            )
        ).Claims;
}
