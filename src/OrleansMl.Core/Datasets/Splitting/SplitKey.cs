using OrleansMl.Contracts.Datasets;

namespace OrleansMl.Core.Datasets.Splitting;

/// <summary>A row's position in the order along which a dataset with a time or group column is split.</summary>
/// <param name="Time">The row's time, or the first time of its group.</param>
/// <param name="Group">The hash of its group, from 0 to below 1.</param>
public readonly record struct SplitKey(double Time, double Group)
{
    /// <summary>The key of rows whose time or group is missing. It sorts first, so they are training rows.</summary>
    public static SplitKey Missing { get; } = new(double.MinValue, 0);

    /// <summary>Returns whether the key lies after a boundary.</summary>
    public bool IsAfter(SplitBoundary boundary)
    {
        ArgumentNullException.ThrowIfNull(boundary);
        return (Time, Group).CompareTo((boundary.Time, boundary.Group)) > 0;
    }

    /// <summary>Returns the key's split under a policy whose boundaries are set.</summary>
    public byte SplitIn(SplitPolicy policy)
    {
        ArgumentNullException.ThrowIfNull(policy);
        if (policy is { Test: > 0, ValidationUntil: { } validation } && IsAfter(validation))
            return DatasetSplits.Test;
        if (policy is { Validation: > 0, TrainUntil: { } train } && IsAfter(train))
            return DatasetSplits.Validation;
        return DatasetSplits.Train;
    }

    internal SplitBoundary ToBoundary() => new(Time, Group);
}
