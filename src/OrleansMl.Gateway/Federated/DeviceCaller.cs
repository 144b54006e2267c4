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
                "A device route was invoked without the DeviceAccess filter."
            )
        ).Claims;
}
