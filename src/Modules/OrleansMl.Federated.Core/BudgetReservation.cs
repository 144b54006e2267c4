namespace OrleansMl.Federated.Core;

/// <summary>A request to reserve a round's privacy cost from the budgets of its devices.</summary>
/// <param name="Devices">The numbers of the sampled devices.</param>
/// <param name="Rho">The cost per device, as ρ.</param>
/// <param name="MaxSpentRho">The most that a device may have spent or reserved before.</param>
public sealed record BudgetReservation(
    string Job,
    int Round,
    IReadOnlyList<long> Devices,
    double Rho,
    double MaxSpentRho
);
