using System.Buffers.Text;
using System.Globalization;
using System.Security.Cryptography;
using Microsoft.AspNetCore.Http;
using OrleansMl.Contracts;
using OrleansMl.Contracts.Trust;
using OrleansMl.Core.Security;
using OrleansMl.Core.Security.Projects;
using OrleansMl.Federated.Core;
using OrleansMl.Federated.Core.Devices;
using OrleansMl.Gateway.Operations;
using OrleansMl.Gateway.Security;

namespace OrleansMl.Federated.Routes;

/// <summary>Operator actions on devices.</summary>
internal sealed class DeviceOperations(
    IDeviceRegistry registry,
    DeviceRegistrar registrar,
    DeviceTokens tokens,
    BarredDevices barred,
    IProjects projects,
    TimeProvider time
)
{
    private const int MaxAtOnce = 10_000;
    private const double MinEnrolmentSeconds = 60;
    private const double MaxEnrolmentSeconds = DeviceTokens.MaxDays * 86_400;
    private const double DefaultEnrolmentSeconds = 30 * 86_400;

    public async Task<DeviceDescription> ShowAsync(long number, HttpContext context)
    {
        var any = RouteRule.Of(context.GetEndpoint()).Rule.Any;
        var device = await registry.FindAsync(number, context.RequestAborted);
        var labels = await registrar.LabelsOfAsync(device, context.RequestAborted);
        if (device is null || !Caller.Of(context).Grant.Has(any, DeviceProjects.Of(labels)))
            throw new NotFoundException($"Device {number} was not found.");
        return new DeviceDescription(device, labels);
    }

    public async Task<DeviceDescription> ChangeAsync(
        long number,
        DeviceStatus status,
        HttpContext context
    )
    {
        await ShowAsync(number, context);
        string? warning = null;
        if (status is DeviceStatus.Deleted)
            warning = await barred.ForgetAsync(number, context.RequestAborted);
        else
            await registry.SetStatusAsync(number, status, context.RequestAborted);

        barred.Invalidate();
        return await ShowAsync(number, context) with { Warning = warning };
    }

    public async Task<IResult> EnrolAsync(HttpContext context)
    {
        var request = await RequestBodies.ReadJsonAsync<EnrolmentRequest>(context);
        var seconds = request.ExpiresInSeconds ?? DefaultEnrolmentSeconds;
        if (seconds is not (>= MinEnrolmentSeconds and <= MaxEnrolmentSeconds))
            throw RequestException.Invalid(
                $"expiresInSeconds: expected {MinEnrolmentSeconds} to {MaxEnrolmentSeconds}, got {seconds}."
            );
        var claims = new EnrolmentClaims(
            LabelsFor(request.Project, request.Labels, context),
            DateTimeOffset.FromUnixTimeSeconds(
                time.GetUtcNow().AddSeconds(seconds).ToUnixTimeSeconds()
            )
        );
        AuditTrail.AddDetail(
            context,
            $"labels {string.Join(", ", claims.Labels.Select(label => $"{label.Key}={label.Value}"))}; until {claims.Expires:O}"
        );
        context.Response.Headers.CacheControl = "no-store";
        return JsonResults.Of(
            new EnrolmentResponse(tokens.IssueEnrolment(claims), claims.Labels, claims.Expires),
            StatusCodes.Status201Created
        );
    }

    public async Task<DevicesResponse> RegisterAsync(HttpContext context)
    {
        var request = await RequestBodies.ReadJsonAsync<DevicesRequest>(context);
        if (request.Count is < 1 or > MaxAtOnce)
            throw RequestException.Invalid(
                $"count: expected 1 to {MaxAtOnce}, got {request.Count}."
            );
        var labels = LabelsFor(request.Project, request.Labels, context);
        var secrets = Enumerable
            .Range(0, request.Count)
            .Select(_ =>
                Base64Url.EncodeToString(RandomNumberGenerator.GetBytes(DeviceSecrets.Bytes))
            )
            .ToList();
        var devices = await registry.RegisterManyAsync(
            [.. secrets.Select(DeviceSecrets.Hash)],
            labels,
            context.RequestAborted
        );
        AuditTrail.AddDetail(
            context,
            string.Create(
                CultureInfo.InvariantCulture,
                $"{devices.Count} devices, {devices[0].Number} to {devices[^1].Number}"
            )
        );
        context.Response.Headers.CacheControl = "no-store";
        return new DevicesResponse([
            .. devices.Zip(secrets, (device, secret) =>
                new NewDevice(device.Number, secret, registrar.Issue(device).Token)
            ),
        ]);
    }

    private IReadOnlyDictionary<string, string> LabelsFor(
        string? project,
        IReadOnlyDictionary<string, string>? labels,
        HttpContext context
    )
    {
        labels ??= new Dictionary<string, string>();
        project ??= labels.GetValueOrDefault(DeviceProjects.Label);
        project ??= Caller.Of(context).Grant.ProjectsWith(Permission.Operate).ToList() is [var only]
            ? only
            : ProjectSnapshot.DefaultName;

        Caller.RequireProject(context, project);
        return projects.Exists(project)
            ? DeviceProjects.With(labels, project)
            : throw ProjectChanges.NotFound(project);
    }
}
