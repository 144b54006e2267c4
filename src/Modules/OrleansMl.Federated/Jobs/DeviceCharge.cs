namespace OrleansMl.Federated.Jobs;

/// <summary>How a finished round is charged to the privacy budgets of its devices.</summary>
/// <param name="Rho">The cost, as ρ, for each device whose update was accepted.</param>
/// <param name="KeepsReservations">Whether every sampled device is charged what was reserved for it.</param>
[GenerateSerializer, Immutable]
[Alias("oml.DeviceCharge")]
internal sealed record DeviceCharge(
    [property: Id(0)] double Rho,
    [property: Id(1)] bool KeepsReservations
);
