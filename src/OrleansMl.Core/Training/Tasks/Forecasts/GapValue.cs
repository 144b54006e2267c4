namespace OrleansMl.Core.Training.Tasks.Forecasts;

/// <summary>The value of a step for which a series has no row.</summary>
public enum GapValue
{
    /// <summary>The value is unknown.</summary>
    Missing,

    /// <summary>The value is 0.</summary>
    Zero,
}
