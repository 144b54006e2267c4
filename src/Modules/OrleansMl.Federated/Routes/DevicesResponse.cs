namespace OrleansMl.Federated.Routes;

/// <summary>The response to a bulk device registration.</summary>
/// <param name="Devices">The devices in registration order. Their secrets are returned only here.</param>
internal sealed record DevicesResponse(IReadOnlyList<NewDevice> Devices);
