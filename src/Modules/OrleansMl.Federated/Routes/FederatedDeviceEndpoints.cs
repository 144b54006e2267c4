using Microsoft.AspNetCore.Builder;
using Microsoft.AspNetCore.Http;
using Microsoft.AspNetCore.Routing;
using OrleansMl.Contracts.Trust;
using OrleansMl.Federated.Core;
using OrleansMl.Gateway.Operations;
using OrleansMl.Gateway.Security;

namespace OrleansMl.Federated.Routes;

/// <summary>Operator endpoints to show, bar, release and enrol devices.</summary>
internal static class FederatedDeviceEndpoints
{
    private const string Kind = "federated-device";

    public static void Map(IEndpointRouteBuilder routes)
    {
        var federated = routes
            .MapGroup("/api/v1/federated")
            .InArea("Federated devices")
            .Needs(Permission.Operate, ModelScope.All)
            .ChecksProject();
        federated
            .MapGet(
                "/devices/{number:long}",
                (long number, DeviceOperations devices, HttpContext context) =>
                    devices.ShowAsync(number, context)
            )
            .Needs(Permission.Read, ModelScope.All)
            .WithSummary("Show a device");
        Change("quarantine", DeviceStatus.Quarantined, "Quarantine a device until it is released");
        Change("release", DeviceStatus.Active, "Release a device so that it can take part again");
        Change("block", DeviceStatus.Blocked, "Exclude a device permanently");
        Change(
            "forget",
            DeviceStatus.Deleted,
            "Erase a device's labels, history and updates, and keep it out until it rejoins"
        );
        federated
            .MapPost("/enrolments", (DeviceOperations devices, HttpContext context) =>
                devices.EnrolAsync(context)
            )
            .Needs(OperationAccess.EnrollDevices)
            .Audited("federated.enrolment.issue", "federated-enrolment")
            .WithSummary("Issue an enrolment token that registers devices with the given labels")
            .Accepts<EnrolmentRequest>("application/json")
            .Produces<EnrolmentResponse>(StatusCodes.Status201Created);
        federated
            .MapPost("/devices", (DeviceOperations devices, HttpContext context) =>
                devices.RegisterAsync(context)
            )
            .Audited("federated.device.register", Kind)
            .WithSummary("Register up to 10,000 devices at once")
            .Accepts<DevicesRequest>("application/json");

        void Change(string name, DeviceStatus status, string summary) =>
            federated
                .MapPost(
                    $"/devices/{{number:long}}/{name}",
                    (long number, DeviceOperations devices, HttpContext context) =>
                        devices.ChangeAsync(number, status, context)
                )
                .Audited($"federated.device.{name}", Kind, "number")
                .WithSummary(summary)
                .TakesNoBody();
    }
}
