namespace OrleansMl.Federated.Routes;

/// <summary>A device registered by an operator.</summary>
/// <param name="Device">The device number.</param>
/// <param name="Secret">The secret used to renew the token.</param>
/// <param name="Token">The device's bearer token.</param>
internal sealed record NewDevice(long Device, string Secret, string Token);
