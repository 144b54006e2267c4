using System.ComponentModel;

namespace OrleansMl.Federated.Routes;

[Description("A device registered by an operator.")]
internal sealed record NewDevice(
    [property: Description("The device number.")] long Device,
    [property: Description("The secret used to renew the token.")] string Secret,
    [property: Description("The device's bearer token.")] string Token
);
