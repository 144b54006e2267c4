namespace OrleansMl.Core.Training.Tasks.Forecasts;

/// <summary>The unit in which a <see cref="TimeGrid"/> counts.</summary>
public enum TimeUnit
{
    /// <summary>The time column holds integers, not dates.</summary>
    Count,

    /// <summary>A fixed duration.</summary>
    Microsecond,

    /// <summary>Monday to Friday.</summary>
    BusinessDay,

    /// <summary>A calendar month.</summary>
    Month,
}
