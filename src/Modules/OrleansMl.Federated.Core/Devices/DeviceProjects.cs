using OrleansMl.Contracts.Federated;
using OrleansMl.Contracts.Trust;

namespace OrleansMl.Federated.Core.Devices;

/// <summary>A device belongs to the project that a reserved label names, or to the default project. It takes part only in that project's jobs.</summary>
public static class DeviceProjects
{
    /// <summary>The reserved label.</summary>
    public const string Label = "oml.project";

    /// <summary>Returns the project of a device with these labels.</summary>
    public static string Of(IReadOnlyDictionary<string, string> labels) =>
        labels.GetValueOrDefault(Label, ProjectSnapshot.DefaultName);

    /// <summary>Returns the labels with the reserved label set to a project.</summary>
    public static IReadOnlyDictionary<string, string> With(
        IReadOnlyDictionary<string, string> labels,
        string project
    )
    {
        var changed = new Dictionary<string, string>(labels) { [Label] = project };
        if (project == ProjectSnapshot.DefaultName)
            changed.Remove(Label);
        return DeviceLabels.Check(changed);
    }

    /// <summary>Checks whether a device with these labels may take part in a project's job.</summary>
    public static bool IsEligible(
        IReadOnlyDictionary<string, string> labels,
        string project,
        CohortSpec cohort
    ) =>
        Of(labels) == project
        && cohort.Labels.All(wanted =>
            labels.TryGetValue(wanted.Key, out var value) && wanted.Value.Contains(value)
        );
}
