using OrleansMl.Contracts.Federated;

namespace OrleansMl.Federated.Core.Selection;

/// <summary>Derives capability flags from devices' reported names and from plans.</summary>
public static class CapabilityNames
{
    private static readonly (string Name, DeviceCapabilities Value)[] Names =
    [
        ("int8", DeviceCapabilities.Int8),
        ("int4", DeviceCapabilities.Int4),
        ("top_k", DeviceCapabilities.TopK),
        ("random_mask", DeviceCapabilities.RandomMask),
        ("secure", DeviceCapabilities.Secure),
        ("secure_active", DeviceCapabilities.SecureActive),
        ("control", DeviceCapabilities.Control),
        ("noise", DeviceCapabilities.Noise),
        ("clusters", DeviceCapabilities.Clusters),
        ("graph", DeviceCapabilities.Graph),
        ("statistics", DeviceCapabilities.Statistics),
        ("evaluation", DeviceCapabilities.Evaluation),
        ("measure_only", DeviceCapabilities.MeasureOnly),
        ("takes_turns", DeviceCapabilities.TakesTurns),
    ];

    /// <summary>Parses capability names. Unknown names belong to a newer protocol and are ignored.</summary>
    public static DeviceCapabilities Read(IReadOnlyList<string> names)
    {
        ArgumentNullException.ThrowIfNull(names);
        var all = DeviceCapabilities.None;
        for (var i = 0; i < names.Count; i++)
        {
            foreach (var (name, value) in Names)
            {
                if (name == names[i])
                    all |= value;
            }
        }
        return all;
    }

    /// <summary>Returns the capabilities that a plan requires.</summary>
    public static DeviceCapabilities NeededBy(DevicePlan plan)
    {
        ArgumentNullException.ThrowIfNull(plan);
        var needed = plan.Update.Encoding switch
        {
            UpdateEncoding.Int8 => DeviceCapabilities.Int8,
            UpdateEncoding.Int4 => DeviceCapabilities.Int4,
            UpdateEncoding.TopK => DeviceCapabilities.TopK,
            UpdateEncoding.RandomMask => DeviceCapabilities.RandomMask,
            _ => DeviceCapabilities.None,
        };
        if (plan.Secure is not null)
            needed |= DeviceCapabilities.Secure;
        if (plan.Secure?.Mode is SecureMode.Active)
            needed |= DeviceCapabilities.SecureActive;
        if (plan.Control)
            needed |= DeviceCapabilities.Control;
        if (plan.Privacy is { Noise: > 0 })
            needed |= DeviceCapabilities.Noise;
        if (plan.Clusters > 1)
            needed |= DeviceCapabilities.Clusters;
        if (plan.Model.Graph is { Required: true })
            needed |= DeviceCapabilities.Graph;
        if (plan.Measure is { } measure)
            needed |= measure.Scoring is null
                ? DeviceCapabilities.Statistics
                : DeviceCapabilities.Evaluation;
        return needed;
    }

    /// <summary>Returns the names of some capabilities.</summary>
    internal static string[] Of(DeviceCapabilities capabilities) =>
        [.. Names.Where(each => capabilities.HasFlag(each.Value)).Select(each => each.Name)];
}
