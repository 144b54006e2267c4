using OrleansMl.Contracts.Federated;
using OrleansMl.Core.Training.Architectures;
using OrleansMl.Core.Training.Configuration.Features;

namespace OrleansMl.Federated.Core.Packaging;

/// <summary>Derives the plausible values of a model's numeric columns from their scaling. An unscaled column has no known spread, and no range.</summary>
public static class PlausibleRanges
{
    /// <summary>In standard deviations. With squared error, an example's gradient grows with the square of an input.</summary>
    private const double InputLimit = 10;

    /// <summary>The gradient grows only linearly with a target, and a lower weight for its tail would bias the predicted mean.</summary>
    private const double TargetLimit = 30;

    /// <summary>Distances are computed in double precision, which cannot resolve a narrower range around a large center.</summary>
    private const double MinRelativeWidth = 1e-12;

    /// <summary>Keeps the ends of a declared range inside it, although they are stored in single precision.</summary>
    private const double RoundingMargin = 1.001;

    /// <summary>Returns the largest plausible magnitude of an input's scaled values, or null if there is none.</summary>
    public static double? LimitOf(InputTransform transform) =>
        ScalingOf(transform) switch
        {
            null or (0, 1) => null,
            // A vector's elements share one scaling, so the only nonzero element of a sparse vector has this magnitude.
            _ when transform is VectorTransform vector => InputLimit * Math.Sqrt(vector.Length),
            _ => InputLimit,
        };

    /// <summary>Returns the range of an input's raw values, or null.</summary>
    public static DeviceRange? Of(InputTransform transform) =>
        transform is NumberTransform { Ramps.Knots: var knots } number
            ? Between(knots[0], knots[^1], number.Shift, number.Scale)
        : ScalingOf(transform) is var (shift, scale) && LimitOf(transform) is { } limit
            ? Around(shift, limit * scale)
        : null;

    /// <summary>Returns the range of a head's raw targets, or null.</summary>
    public static DeviceRange? Of(HeadPlan head)
    {
        var shift = (head.TargetOffset ?? 0) + head.TargetShift;
        if (head.ScaledRange is [var low, var high])
            return Between(low, high, shift, head.TargetScale);
        return head is { Type: FeatureType.Number, TargetScale: not 1 }
            ? Around(shift, TargetLimit * head.TargetScale)
            : null;
    }

    /// <summary>Returns the raw values between two scaled ones.</summary>
    private static DeviceRange? Between(double low, double high, double shift, double scale) =>
        Around(shift + (scale * (low + high) / 2), RoundingMargin * scale * (high - low) / 2);

    private static (double Shift, double Scale)? ScalingOf(InputTransform transform) =>
        transform switch
        {
            NumberTransform number => (number.Shift, number.Scale),
            DateTransform date => (date.Shift, date.Scale),
            VectorTransform { Encoder: null } vector => (vector.Shift[0], vector.Scale[0]),
            _ => null,
        };

    // A constant column has an infinite scale, and no effect on the model.
    private static DeviceRange? Around(double center, double radius) =>
        double.IsFinite(Math.Abs(center) + radius) && radius > MinRelativeWidth * Math.Abs(center)
            ? new DeviceRange { Min = center - radius, Max = center + radius }
            : null;
}
