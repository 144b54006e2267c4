using Microsoft.AspNetCore.Http;
using OrleansMl.Core.Security;
using OrleansMl.Federated.Core;
using OrleansMl.Federated.Core.Devices;
using OrleansMl.Federated.Core.Selection;
using OrleansMl.Services.Security;

namespace OrleansMl.Federated.Routes;

/// <summary>Guards all device routes: checks per-network rate limits, tokens and barred devices, and writes the rejections.</summary>
internal sealed class DeviceAccess(
    DeviceRecognition recognition,
    DeviceRates rates,
    BarredDevices barred,
    IStepCounts counts,
    ClusterKeyRing keys,
    ClusterKeyRotation rotation
)
{
    public async ValueTask<object?> InvokeAsync(
        EndpointFilterInvocationContext invocation,
        EndpointFilterDelegate next
    )
    {
        var context = invocation.HttpContext;
        try
        {
            await AdmitAsync(
                context,
                context.GetEndpoint()?.Metadata.GetMetadata<AllowAnonymousDevice>() is not null
            );
            return await next(invocation);
        }
        catch (DeviceRejection rejection)
        {
            return rejection.ToResult(context);
        }
    }

    /// <summary>Admits or rejects a request.</summary>
    /// <param name="isOpen">Whether the route needs no device token.</param>
    /// <exception cref="DeviceRejection">It may not pass.</exception>
    public async ValueTask AdmitAsync(HttpContext context, bool isOpen)
    {
        var wait = rates.TakeForNetwork(context.Connection.RemoteIpAddress);
        if (wait > TimeSpan.Zero)
            throw DeviceRejection.TooMany(
                $"Too many device requests from this network. Try again in {wait.TotalSeconds:0.###} s.",
                wait
            );
        await LoadKeysAsync(context.RequestAborted);
        if (!isOpen)
            await AdmitAsync(Authenticate(context), context.RequestAborted);
    }

    /// <summary>Admits or rejects a device that its token or its backend has authenticated.</summary>
    /// <exception cref="DeviceRejection">The device is barred or forgotten.</exception>
    public async ValueTask AdmitAsync(DeviceClaims device, CancellationToken cancellationToken)
    {
        await LoadKeysAsync(cancellationToken);
        await barred.RequireAdmittedAsync(device.Number);
        counts.RecordContact(device.Number);
    }

    /// <summary>Forgets the device whose token the request carries, even if it is barred.</summary>
    /// <inheritdoc cref="IDeviceRegistry.ForgetAsync" path="/returns"/>
    public Task<string?> ForgetCallerAsync(HttpContext context) =>
        barred.ForgetAsync(Authenticate(context).Number, context.RequestAborted);

    private async ValueTask LoadKeysAsync(CancellationToken cancellationToken)
    {
        // Normally the keys are loaded before the silo accepts requests.
        if (!keys.IsLoaded)
            await rotation.RefreshAsync(cancellationToken);
    }

    private DeviceClaims Authenticate(HttpContext context)
    {
        if (context.Features.Get<DeviceCaller>() is not { } caller)
        {
            var verdict = recognition.Verify(context.Request, out var claims);
            if (verdict != TokenVerdict.Good)
                throw verdict == TokenVerdict.Expired
                    ? DeviceRejection.Unauthorized(
                        $"The device's token expired at {claims.Expires:O}: register again with the same secret.",
                        "expired"
                    )
                    : DeviceRejection.Unauthorized(
                        "A valid device token is required, sent as 'Authorization: Bearer omld_…'. Register the device to get one. A device that registered before must use the same secret.",
                        "unknown"
                    );
            caller = new DeviceCaller(claims);
            context.Features.Set(caller);
        }
        return caller.Claims;
    }
}
