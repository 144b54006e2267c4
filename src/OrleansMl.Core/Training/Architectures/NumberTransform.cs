using System.Text.Json.Serialization;
using OrleansMl.Core.Training.Architectures.Numbers;

namespace OrleansMl.Core.Training.Architectures;

/// <summary>Datatype N×1, NaN (long.MinValue) where missing → float N×Width: missing becomes Fill, then (x − Shift) / Scale, in single precision for FP32, else in double.</summary>
/// <param name="Fill">Raw value in place of a missing one.</param>
/// <param name="Shift">The value to subtract; an integer when raw values are INT64.</param>
/// <param name="Scale">The positive divisor; infinite for a constant column, which then has no effect.</param>
/// <param name="AllowsMissing">Whether requests may omit the value, because the dataset has missing values or a constant fill is configured.</param>
public sealed record NumberTransform(
    double Fill,
    double Shift,
    double Scale,
    bool AllowsMissing = false
) : InputTransform
{
    /// <summary>FP32, or FP64 or INT64 if FP32 cannot distinguish the column's values.</summary>
    public string Datatype { get; init; } = "FP32";

    /// <summary>Whether callers send FP32. Training then rounds values to FP32 too.</summary>
    public bool IsSingle => Datatype == "FP32";

    /// <summary>Whether a last feature is 1 for a missing value. A linear model could not otherwise distinguish it from the mean.</summary>
    [JsonIgnore(Condition = JsonIgnoreCondition.WhenWritingDefault)]
    public bool FlagsMissing { get; init; }

    /// <summary>The features that take the place of the scaled value; null to use that itself.</summary>
    [JsonIgnore(Condition = JsonIgnoreCondition.WhenWritingNull)]
    public Ramps? Ramps { get; init; }

    /// <summary>The number of features.</summary>
    [JsonIgnore]
    public int Width => (Ramps?.Count ?? 1) + (FlagsMissing ? 1 : 0);

    /// <summary>Writes the <see cref="Width"/> features of a scaled value.</summary>
    public void Write(float scaled, bool isMissing, Span<float> features)
    {
        if (Ramps is null)
            features[0] = scaled;
        else
            Ramps.Write(scaled, features);
        if (FlagsMissing)
            features[Width - 1] = isMissing ? 1 : 0;
    }

    /// <summary>Imputes and scales a raw number.</summary>
    /// <param name="value">NaN: missing.</param>
    public float Apply(double value)
    {
        var raw = double.IsNaN(value) ? Fill : value;
        return IsSingle
            ? ((float)raw - (float)Shift) / (float)Scale
            : (float)((raw - Shift) / Scale);
    }

    /// <summary>Scales a raw integer.</summary>
    public float Apply(long value) => (float)((value - (long)Shift) / Scale);
}
