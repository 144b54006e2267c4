namespace OrleansMl.Core.Training.Tasks.Forecasts;

/// <summary>How several rows of one series and time are merged.</summary>
public enum DuplicateRule
{
    /// <summary>They are an error, except for the hour that repeats when daylight saving time ends.</summary>
    Reject,

    /// <summary>Their values are added.</summary>
    Sum,

    /// <summary>Their values are averaged.</summary>
    Mean,

    /// <summary>The last row corrects the earlier ones.</summary>
    Last,
}
