using System.ComponentModel;

namespace OrleansMl.Federated.Routes;

[Description("The response to a bulk device registration.")]
internal sealed record DevicesResponse(
    [property: Description(
        "The devices in registration order. Their secrets are returned only here."
    )]
        IReadOnlyList<NewDevice> Devices
);
