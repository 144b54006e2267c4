using OrleansMl.Core.Training.Architectures;
using OrleansMl.Core.Training.Configuration.Features;

namespace OrleansMl.Federated.Core.Rounds.SecondOrder;

/// <summary>
/// The coordinates of a private gradient: each feature less its mean and times a scale, and each number's linear trend. All inputs then have
/// a similar length, which takes the place of the curvature and fixes the clipping norm in advance.
/// </summary>
public sealed class StandardizedFeatures
{
    /// <summary>The factor of a number's scaled value in its trend.</summary>
    public const float TrendScale = 0.7f;

    /// <summary>The factor of the bias's gradient. It is so small that this gradient is rarely clipped.</summary>
    public const float BiasScale = 0.2f;

    /// <summary>The most that the bias's gradient takes of an update's length, which is at most 1.</summary>
    public const float MaxBiasLength = 0.7f;

    /// <summary>The most that the tail of the bias's gradient takes of an update's length.</summary>
    public const float MaxTailLength = 0.65f;

    /// <summary>A device counts for the bias with at most this many rows. Their residuals of up to 1 are then never clipped, even if all agree.</summary>
    public const float MaxBiasRows = 12;

    /// <summary>The largest gradient of the bias, in units of the target's scale. The noise of the mean prediction grows with it.</summary>
    private const float MaxBiasGradient = 16;

    /// <summary>One category is a small part of its input's rows, so it needs longer steps than a number.</summary>
    private const float CategoryScale = 1.5f;

    /// <summary>The clipping norm, as a fraction of a typical row's length. An adaptive norm would cut the devices that have a rare class.</summary>
    private const double ClippedFraction = 0.75;

    /// <summary>Rows whose numbers have more than this multiple of the typical squared length count less.</summary>
    private const float TypicalSquares = 2;

    private const float MinVariance = 0.1f;

    public StandardizedFeatures(NewtonLayout layout)
    {
        var means = new float[layout.Features];
        var scales = new float[layout.Features];
        Array.Fill(scales, 1);
        var numberSquares = layout.Numbers.Count * (1 + (TrendScale * TrendScale));
        var squares = 1 + numberSquares;
        foreach (var block in layout.Blocks)
        {
            if (block.IsOneHot)
            {
                Array.Fill(means, 1f / block.Count, block.First, block.Count);
                Array.Fill(scales, CategoryScale, block.First, block.Count);
                squares += CategoryScale * CategoryScale * (1 - (1f / block.Count));
            }
            else if (block.IsNumber)
            {
                var scale = 1 / MathF.Sqrt(Math.Max(MinVariance, block.Ramps!.Variance));
                block.Ramps.Means.ToArray().CopyTo(means, block.First);
                Array.Fill(scales, scale, block.First, block.Count);
            }
        }

        Means = means;
        Scales = scales;
        MaxNumberSquares = TypicalSquares * numberSquares;
        ClipNorm = (float)(ClippedFraction * Math.Sqrt(squares));
    }

    /// <summary>Returns how far the bias's gradient may exceed its clipping norm, so that a numeric target's extreme values count fully.</summary>
    public static float TailOf(HeadPlan head)
    {
        if (head.Type is not FeatureType.Number)
            return 0;

        var reach = head.ScaledRange?.Max(Math.Abs) ?? MaxBiasGradient;
        return Math.Max(0, Math.Min(reach, MaxBiasGradient) - (MaxBiasLength / BiasScale));
    }

    public IReadOnlyList<float> Means { get; }

    public IReadOnlyList<float> Scales { get; }

    /// <summary>The squared length of a row's numbers and trends above which its weight falls, so that a long tail cannot destabilize the steps.</summary>
    public float MaxNumberSquares { get; }

    /// <summary>The length of a device's gradient that the training graph scales to 1, the job's clipping norm.</summary>
    public float ClipNorm { get; }
}
