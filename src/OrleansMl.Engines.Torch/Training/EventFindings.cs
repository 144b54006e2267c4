using System.Text.Json.Serialization;

namespace OrleansMl.Engines.Torch.Training;

/// <summary>What an online run has found in one column of its events. It is stored in checkpoints.</summary>
internal sealed class EventFindings
{
    private const int MaxCounted = 100;
    private const int MaxNamed = 5;
    private const int MaxNameLength = 40;

    /// <summary>The current unit in which a number's distance from the dataset's mean is judged.</summary>
    public double Spread { get; set; }

    public long Outliers { get; set; }

    public string? FirstOutlier { get; set; }

    /// <summary>The accepted values that are far outside the dataset's range.</summary>
    public long Distant { get; set; }

    /// <summary>The values that are none of the column's categories or classes.</summary>
    public long Unknown { get; set; }

    /// <summary>The counts of the first such values.</summary>
    public Dictionary<string, long> UnknownValues { get; init; } = [];

    [JsonIgnore]
    public string UnknownNames =>
        string.Join(
            ", ",
            UnknownValues
                .OrderByDescending(value => value.Value)
                .ThenBy(value => value.Key, StringComparer.Ordinal)
                .Take(MaxNamed)
                .Select(value => $"'{value.Key}' ({value.Value:N0})")
        ) + (UnknownValues.Count > MaxNamed ? " and others" : "");

    public void AddUnknown(string value)
    {
        Unknown++;
        value = value[..Math.Min(value.Length, MaxNameLength)];
        if (UnknownValues.Count < MaxCounted || UnknownValues.ContainsKey(value))
            UnknownValues[value] = UnknownValues.GetValueOrDefault(value) + 1;
    }
}
