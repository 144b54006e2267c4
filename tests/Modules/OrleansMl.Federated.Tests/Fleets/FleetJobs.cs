namespace OrleansMl.Federated.Tests.Fleets;

/// <summary>A job of each selection mode, with the settings that the manual recommends for phones.</summary>
internal static class FleetJobs
{
    public static IReadOnlyList<string> Modes { get; } = ["arrival", "sample", "poisson", "ftrl"];

    /// <summary>Returns the settings of a <see cref="VirtualJob"/>. The quorum and the over-provisioning are the defaults.</summary>
    public static string Of(string mode, int devices, int cohort, int rounds)
    {
        // Poisson sampling cannot replace absent devices, so its rate must fill a cohort in the quietest hour.
        var rate = Math.Min(
            1,
            cohort / (devices * VirtualFleet.LeastAvailability * (1 - VirtualFleet.Dropouts))
        );
        var selection = mode switch
        {
            "poisson" => $"selection: poisson, rate: {rate:0.#########}",
            "ftrl" => $"sit_out_rounds: {Math.Min(rounds, devices / 10 / cohort)}",
            _ => $"selection: {mode}",
        };
        var privacy = mode switch
        {
            "poisson" => "privacy: { type: central, epsilon: 8, clip: 1 }",
            "ftrl" => "privacy: { type: central, mechanism: ftrl, epsilon: 8, clip: 1 }",
            _ => "",
        };
        return $"cohort: {{ size: {cohort}, deadline_seconds: 600, {selection} }}\nstop: {{ rounds: {rounds} }}\n{privacy}";
    }
}
