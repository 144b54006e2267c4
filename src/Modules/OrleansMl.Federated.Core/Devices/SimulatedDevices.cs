using OrleansMl.Contracts.Federated;

namespace OrleansMl.Federated.Core.Devices;

/// <summary>Limits a job to simulated devices, by a label that only they report.</summary>
public static class SimulatedDevices
{
    private const string Label = "oml.simulated";
    private const string Value = "true";

    public static bool AreRequiredBy(CohortSpec cohort) => cohort.Labels.ContainsKey(Label);

    public static CohortSpec Require(CohortSpec cohort) =>
        cohort with
        {
            Labels = new Dictionary<string, IReadOnlyList<string>>(cohort.Labels)
            {
                [Label] = new[] { Value },
            },
        };

    /// <summary>Returns the labels with which simulated devices register for a job.</summary>
    public static IReadOnlyDictionary<string, string> LabelsFor(
        CohortSpec cohort,
        IReadOnlyDictionary<string, string> labels
    ) =>
        AreRequiredBy(cohort) ? new Dictionary<string, string>(labels) { [Label] = Value } : labels;
}
