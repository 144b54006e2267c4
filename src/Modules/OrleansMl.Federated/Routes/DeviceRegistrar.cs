using Microsoft.AspNetCore.Http;
using Microsoft.Extensions.Options;
using OrleansMl.Contracts.Federated;
using OrleansMl.Contracts.Trust;
using OrleansMl.Core.Security;
using OrleansMl.Federated.Core;
using OrleansMl.Federated.Core.Devices;
using OrleansMl.Gateway;
using OrleansMl.Gateway.Operations;
using OrleansMl.Gateway.Security;

namespace OrleansMl.Federated.Routes;

/// <summary>Registers devices and renews their tokens.</summary>
internal sealed class DeviceRegistrar(
    IDeviceRegistry registry,
    IEnumerable<IKnownDevices> known,
    IEnumerable<IDeviceAttestation> attestations,
    DeviceTokens tokens,
    Authenticator authenticator,
    IProjects projects,
    TimeProvider time,
    IOptions<DeviceOptions> options,
    IOptions<GatewayOptions> gateway
)
{
    /// <summary>Handles <c>POST /fl/v1/devices</c>.</summary>
    public async Task<IResult> HandleAsync(HttpContext context)
    {
        var request = await RequestBodies.ReadJsonAsync<DeviceRegistration>(
            context,
            gateway.Value.MaxBodyBytes,
            areOthersPassedOver: true
        );
        context.Response.Headers.CacheControl = "no-store";
        return JsonResults.Of(await RegisterAsync(request, context));
    }

    /// <summary>Registers a device, or finds the one with this secret.</summary>
    public async Task<DeviceRegistered> RegisterAsync(
        DeviceRegistration request,
        HttpContext context
    )
    {
        var secret = DeviceSecrets.Hash(request.Secret);
        var labels = DeviceLabels.Check(request.Labels ?? new Dictionary<string, string>());
        var enrolment = await RequireAsync(context, secret, request.Rejoin);
        labels = enrolment is null
            ? await RenewLabelsAsync(secret, labels, context.RequestAborted)
            : DeviceProjects.With(
                Merge(labels, enrolment.Labels),
                DeviceProjects.Of(enrolment.Labels)
            );
        foreach (var attestation in attestations)
            await attestation.CheckAsync(request with { Labels = labels }, context.RequestAborted);
        if (request.Rejoin)
            await registry.RejoinAsync(secret, context.RequestAborted);

        var device = await registry.RegisterAsync(secret, labels, context.RequestAborted);
        if (device.Status is DeviceStatus.Deleted)
        {
            await registry.KeepForgottenAsync(device.Number, context.RequestAborted);
            throw DeviceRejection.Forgotten();
        }

        if (device.Status is DeviceStatus.Blocked)
            throw DeviceRejection.NotSelected($"Device {device.Number} is blocked.");
        return Issue(device);
    }

    /// <summary>Issues a new token for a device.</summary>
    public DeviceRegistered Issue(DeviceRow device)
    {
        // Truncate to whole seconds, as in the token.
        var expires = DateTimeOffset.FromUnixTimeSeconds(
            (time.GetUtcNow() + TimeSpan.FromDays(options.Value.TokenDays)).ToUnixTimeSeconds()
        );
        return new DeviceRegistered
        {
            Device = device.Number,
            Token = tokens.Issue(new DeviceClaims(device.Number, device.LabelSet, expires)),
            ExpiresAt = expires,
        };
    }

    /// <summary>Returns the labels of a registered device; none for null.</summary>
    public async Task<IReadOnlyDictionary<string, string>> LabelsOfAsync(
        DeviceRow? device,
        CancellationToken cancellationToken
    )
    {
        var sets = device is null ? [] : await registry.ListLabelSetsAsync(cancellationToken);
        return sets.FirstOrDefault(set => set.Id == device!.LabelSet)?.Labels
            ?? new Dictionary<string, string>();
    }

    /// <summary>Adds a device's stored labels to those that it sends, because it does not know the labels of its enrolment token.</summary>
    private async Task<IReadOnlyDictionary<string, string>> RenewLabelsAsync(
        ReadOnlyMemory<byte> secret,
        IReadOnlyDictionary<string, string> sent,
        CancellationToken cancellationToken
    )
    {
        DeviceRow? device = null;
        foreach (var devices in known)
            device ??= await devices.FindAsync(secret, cancellationToken);

        var stored = await LabelsOfAsync(device, cancellationToken);
        var labels = Merge(stored, sent);

        // Only on a silo without credentials can a device choose its project.
        if (!authenticator.IsRequired && sent.TryGetValue(DeviceProjects.Label, out var chosen))
            return DeviceProjects.With(labels, chosen);

        var hasNoProjects = projects is { IsCurrent: true, Any: false };
        return DeviceProjects.With(
            labels,
            hasNoProjects ? ProjectSnapshot.DefaultName : DeviceProjects.Of(stored)
        );
    }

    private async Task<EnrolmentClaims?> RequireAsync(
        HttpContext context,
        ReadOnlyMemory<byte> secret,
        bool rejoins
    )
    {
        var shown = DeviceRecognition.GetBearerToken(context.Request).ToString();
        if (shown.StartsWith(DeviceTokens.EnrolmentPrefix, StringComparison.Ordinal))
            return tokens.VerifyEnrolment(shown, out var claims) switch
            {
                TokenVerdict.Good => claims,
                TokenVerdict.Expired => throw DeviceRejection.Unauthorized(
                    $"The enrolment token expired at {claims!.Expires:O}. Request a new one from an operator.",
                    "enrolment_expired"
                ),
                _ => throw DeviceRejection.Unauthorized(
                    "The enrolment token is not recognized by this cluster. Request a new one from an operator.",
                    "enrolment"
                ),
            };
        if (options.Value.Registration == DeviceEnrolment.Open)
            return null;
        if (!authenticator.IsRequired)
        {
            Loopback.Require(context);
            return null;
        }
        foreach (var devices in known)
        {
            // A forgotten device has lost the labels of its enrolment token, so it needs one to rejoin.
            var device = await devices.FindAsync(secret, context.RequestAborted);
            if (device is not null && !(rejoins && device.Status is DeviceStatus.Deleted))
                return null;
        }
        throw DeviceRejection.Unauthorized(
            "A new or forgotten device must send an enrolment token as 'Authorization: Bearer omle_…'. Request one from an operator.",
            "enrolment"
        );
    }

    private static IReadOnlyDictionary<string, string> Merge(
        IReadOnlyDictionary<string, string> labels,
        IReadOnlyDictionary<string, string> overrides
    )
    {
        var all = new Dictionary<string, string>(labels);
        foreach (var (name, value) in overrides)
            all[name] = value;
        return DeviceLabels.Check(all);
    }
}
